internal import CallAnalysis
internal import OS
internal import Settings
internal import Synchronization

/// Finds the instance that a step strikes, and the moment.
final class InstanceAim: Sendable {
  struct Choice {
    var instance: Int
    /// The holder's write that waits at the endpoint.
    var write: CaughtWrite?
    /// The holder makes protected writes, but none came.
    var hasMissedWrite = false
  }

  /// Why a step found nobody to strike.
  struct NoTarget: Error {
    let reason: String
  }

  static let leaseLookInterval = Duration.milliseconds(200)
  private static let noHolder = "no instance held the lease"
  private static let leasePatience = Duration.seconds(30)
  private static let callPatience = Duration.seconds(10)
  /// For the first write of a holder, which may never make one.
  private static let firstWritePatience = Duration.seconds(5)
  /// A call that was let through just before the hold has its answer by then.
  private static let settling = Duration.milliseconds(100)

  private let endpoint: ApplicationEndpoint
  private let plan: ApplicationPlan
  private let origin: ContinuousClock.Instant
  /// The endpoint catches one write at a time.
  private let isCatching = Atomic(false)

  init(_ endpoint: ApplicationEndpoint, _ plan: ApplicationPlan, since origin: ContinuousClock.Instant) {
    self.endpoint = endpoint
    self.plan = plan
    self.origin = origin
  }

  var leases: LeaseHistory {
    get async { await endpoint.leases(in: plan.leaseTable, since: origin) }
  }

  /// The calls of a holder wait at the endpoint when it returns, so that it cannot give its lease up before the fault.
  /// Its own clock is shifted without that.
  ///
  /// - Parameter isFree: whether no other step is striking that instance.
  func choose(for fault: InstanceFault, isFree: (Int) -> Bool) async throws -> Choice {
    switch fault.target {
    case .number(let number):
      guard isFree(number) else { throw NoTarget(reason: "another step was still striking it") }
      try await awaitCall(of: number)
      return Choice(instance: number)
    case .waiter:
      // A waiter whose clock is ahead may take the lease at once. Then the holder's write must still be on its way.
      let history = try await awaitLeases(or: Self.noHolder) { $0 }
      let catches = fault.shiftsClock && history.hasProtectedWrites
      let write = catches ? try await catchWrite(until: .now + Self.firstWritePatience)?.write : nil
      do {
        return try await awaitLeases(or: "no instance was without a lease") { history in
          let holders = history.holders
          let waiter = (1...plan.instances).first { isFree($0) && !holders.contains($0) }
          return waiter.map { Choice(instance: $0, write: write) }
        }
      } catch {
        if let write { await endpoint.setPassage(of: write.instance, to: .open) }
        throw error
      }
    case .holder where fault.shiftsClock:
      return try await awaitLeases(or: Self.noHolder) { $0.holders.first(where: isFree).map { Choice(instance: $0) } }
    case .holder:
      let history = try await awaitLeases(or: Self.noHolder) { $0 }
      let patience = history.hasProtectedWrites ? Self.leasePatience : Self.firstWritePatience
      if let choice = try await catchWrite(until: .now + patience) { return choice }
      var choice = try await awaitLeases(or: Self.noHolder) {
        try await hold($0.holders.first(where: isFree))
      }
      choice.hasMissedWrite = history.hasProtectedWrites
      return choice
    }
  }

  /// A command that is still starting has nothing to lose.
  private func awaitCall(of instance: Int) async throws {
    let deadline = ContinuousClock.now + Self.callPatience
    let calls = await endpoint.activity(of: instance).calls
    while await endpoint.activity(of: instance).calls == calls {
      guard .now < deadline else { throw NoTarget(reason: "the instance read and wrote nothing for 10 s") }
      try await TaskTimer.sleep(for: ApplicationAim.lookInterval)
    }
  }

  private func awaitLeases<Value>(or failure: String, _ find: (LeaseHistory) async throws -> Value?) async throws
    -> Value
  {
    let deadline = ContinuousClock.now + Self.leasePatience
    while true {
      let history = await leases
      guard history.tables.count <= 1 else {
        let tables = history.tables.joined(separator: " and ")
        throw NoTarget(reason: "the tables \(tables) seem to hold leases; name one with --lease-table")
      }
      if history.tables.isEmpty {
        let isMisspelt = await hasLeaseUnderSimilarName()
        guard .now < deadline, !isMisspelt else { throw NoTarget(reason: plan.noLease(in: history)) }
      } else {
        if let found = try await find(history) { return found }
        guard .now < deadline else { throw NoTarget(reason: failure) }
      }
      try await TaskTimer.sleep(for: Self.leaseLookInterval)
    }
  }

  /// An unused table may still come into use. Only a lease in a table of nearly that name ends the wait for it.
  private func hasLeaseUnderSimilarName() async -> Bool {
    guard let named = plan.leaseTable else { return false }
    let proven = await endpoint.leases(in: nil, since: origin).tables
    return !proven.contains(named) && NearestName.of(named, among: proven) != nil
  }

  private func catchWrite(until deadline: ContinuousClock.Instant) async throws -> Choice? {
    while isCatching.exchange(true, ordering: .acquiring) {
      try await TaskTimer.sleep(for: ApplicationAim.lookInterval)
    }
    defer { isCatching.store(false, ordering: .releasing) }
    while .now < deadline {
      await endpoint.catchWrite(under: leases)
      var caught: CaughtWrite?
      while caught == nil, .now < deadline {
        try await TaskTimer.sleep(for: ApplicationAim.lookInterval)
        caught = await endpoint.takeCaughtWrite(stops: false)
      }
      let last = await endpoint.takeCaughtWrite(stops: true)
      guard let write = caught ?? last, var choice = try await hold(write.instance) else { continue }
      choice.write = write
      return choice
    }
    return nil
  }

  /// Holds the instance's calls. If it turns out to hold no lease, they go on.
  private func hold(_ instance: Int?) async throws -> Choice? {
    guard let instance else { return nil }
    await endpoint.setPassage(of: instance, to: .held)
    try await TaskTimer.sleep(for: Self.settling)
    if await leases.holders.contains(instance) { return Choice(instance: instance) }
    await endpoint.setPassage(of: instance, to: .open)
    return nil
  }
}

extension ApplicationPlan {
  /// Why no lease is known.
  func noLease(in history: LeaseHistory) -> String {
    guard let leaseTable else {
      return "the calls show no lease that instances compete for; if there is one, name its table with --lease-table"
    }
    let others = history.usedTables.filter { $0 != leaseTable }
    let hint = NearestName.of(leaseTable, among: others).map { "; did you mean '\($0)'?" } ?? ""
    return "no instance wrote to the lease table '\(leaseTable)'\(hint)"
  }
}
