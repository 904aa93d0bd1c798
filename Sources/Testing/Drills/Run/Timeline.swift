internal import Admin
internal import Environment
internal import Load
internal import OS
internal import ReportKit

/// Carries out a drill's steps, each at its time whatever the others take.
struct Timeline: Sendable {
  private static let lookInterval = Duration.milliseconds(20)
  private static let roomMax: Span = .seconds(5)

  let steps: [DrillStep]
  let cluster: DrilledCluster
  let faults: FaultLog
  /// Nothing is done: for a self-test, which looks whether that is noticed.
  var isIdle = false
  /// When the drill's own load ends. No fault may last longer.
  var loadEnd: Span?
  /// Around a command: chooses the moment and the target by what the application calls.
  var aim: ApplicationAim?
  var instances: InstanceSteps?
  let notes: @Sendable (String) -> Void

  /// Returns when the last step has ended. Where one fails, or the task is cancelled, the others are broken off, and
  /// `faults` knows what is still broken.
  func run(from start: ContinuousClock.Instant) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      for place in steps.indices { group.addTask { try await run(place, from: start) } }
      // One after the other: where one fails, the group ends the others at once.
      while try await group.next() != nil {}
    }
  }

  private func run(_ place: Int, from start: ContinuousClock.Instant) async throws {
    var step: DrillStep = steps[place]
    try await TaskTimer.sleep(until: start + .nanoseconds(step.at.nanoseconds))
    if let instances, let fault = step.fault as? InstanceFault {
      return try await instances.carryOut(fault, for: step.duration)
    }
    let leeway: Span = aim == nil ? .zero : ApplicationAim.leeway(of: place, in: steps)
    try await aim?.awaitCall(within: leeway)
    let asked: ContinuousClock.Instant = .now
    let (fault, action) = try await begin(&step, leeway: leeway, since: start)
    guard let end = action.undo else {
      // What is done at once, such as a restart, is over now.
      faults.end(fault, at: seconds(since: start))
      return await noteRecovery(fault, action, since: start)
    }
    guard let length: Span = step.duration else { return }
    // The duration counts from now, when the fault is in force, as far as there is room. Its end may take as long as its start.
    let room: Span = Self.room(after: place, in: steps, loadEnd: loadEnd, healsLinks: end is HealLinks)
    let limit: ContinuousClock.Instant = start + .nanoseconds((steps[place].end + room).nanoseconds) - (.now - asked)
    let due: ContinuousClock.Instant = max(
      start + .nanoseconds(step.end.nanoseconds), min(.now + .nanoseconds(length.nanoseconds), limit))
    let latest: ContinuousClock.Instant = start + .nanoseconds((steps[place].end + leeway).nanoseconds)
    try await aim?.hold(until: due, length: length, latest: latest)
    try await TaskTimer.sleep(until: due)
    try await finish(fault, action, by: end, since: start)
  }

  /// How much later a step may end, so that the order stays: three quarters of the way to whatever starts or ends next.
  ///
  /// - Parameter healsLinks: its end ends all faults of links, so it must stay together with ends at the same time.
  static func room(after place: Int, in steps: [DrillStep], loadEnd: Span?, healsLinks: Bool) -> Span {
    let end: Span = steps[place].end
    let others: [DrillStep] = steps.indices.filter { $0 != place }.map { steps[$0] }
    let starts: [Span] = (others.map(\.at) + [loadEnd].compactMap { $0 }).filter { $0 >= end }
    let ends: [Span] = others.map(\.end).filter { $0 > end || healsLinks && $0 == end }
    guard let next: Span = (starts + ends).min() else { return roomMax }
    return min(Span(nanoseconds: (next.nanoseconds - end.nanoseconds) / 4 * 3), roomMax)
  }

  /// Returns the fault's place in the log, and what was done. Moves the step to its real start, within the leeway.
  private func begin(_ step: inout DrillStep, leeway: Span, since start: ContinuousClock.Instant) async throws -> (
    Int, any DrillFault
  ) {
    let aimed = try await aim?.choose(step.fault)
    let action: any DrillFault =
      if let aimed { aimed.action } else { try await resolved(step.fault) }
    let before: ClusterObservation = try cluster.look()
    let began: Double = seconds(since: start)
    step.at = min(step.at + leeway, Span(nanoseconds: UInt64(began * 1e9)))
    let fault: Int = faults.show(action, from: began, late: began - step.at.milliseconds / 1_000)
    faults.note(fault) { $0.routes = aimed?.routes }
    try await faults.change {
      try await perform(action, at: began)
      faults.prove(fault, before, try cluster.look(), at: seconds(since: start))
    }
    return (fault, action)
  }

  /// A view asks every process, which makes a step late while one is starting. Names of processes need none.
  private func resolved(_ fault: any DrillFault) async throws -> any DrillFault {
    if let names = (fault as? any TargetedFault)?.names, !names.contains(where: DrillTarget.words.contains),
      names.allSatisfy(try cluster.look().cluster.has)
    {
      return fault
    }
    return try fault.resolved(in: try await cluster.view())
  }

  private func finish(
    _ fault: Int, _ action: any DrillFault, by end: any ClusterAction, since start: ContinuousClock.Instant
  )
    async throws
  {
    faults.beginEnd(fault, try cluster.look())
    faults.note(fault) { $0.easedSeconds = seconds(since: start) }
    let watching: Task<Void, Never> = Task { await watch(fault, action, since: start) }
    defer { watching.cancel() }
    try await faults.change {
      if let remainder = end.remainder(in: try cluster.look().cluster) {
        try await perform(remainder, at: seconds(since: start))
      }
      faults.end(fault, at: seconds(since: start))
      faults.proveEnd(fault, by: end, try cluster.look(), at: seconds(since: start))
    }
    faults.note(fault) { action.complete(&$0, from: cluster) }
  }

  /// An application can meet the loss of a node's data until the node has it again.
  private func noteRecovery(_ fault: Int, _ action: any DrillFault, since start: ContinuousClock.Instant) async {
    guard aim != nil, action is any DamagingFault else { return }
    try? await cluster.waitUntilWhole("after '\(action.text)'")
    faults.note(fault) { $0.easedSeconds = seconds(since: start) }
  }

  /// Notes when processes go on: the step that ends their fault returns later, when all are told of other faults. What ends
  /// those returns when it is obeyed.
  private func watch(_ fault: Int, _ action: any DrillFault, since start: ContinuousClock.Instant) async {
    while action is any OutageFault, !Task.isCancelled {
      if let seen = try? cluster.look(), action.absence(in: seen) != nil {
        return faults.end(fault, at: seconds(since: start))
      }
      try? await TaskTimer.sleep(for: Self.lookInterval)
    }
  }

  private func perform(_ action: any ClusterAction, at seconds: Double) async throws {
    notes("\(Clocks.shown(seconds))  \(action.text)")
    do {
      try await faults.perform(action, in: cluster, isIdle: isIdle)
    } catch let error as CancellationError {
      throw error
    } catch {
      throw DrillError("at \(Decimals.fixed(seconds, 1)) s, '\(action.text)' failed: \(error)")
    }
  }

  private func seconds(since start: ContinuousClock.Instant) -> Double { Clocks.seconds(ContinuousClock.now - start) }
}
