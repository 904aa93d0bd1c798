internal import Admin
internal import Client
internal import History
internal import Items
internal import OS
internal import Synchronization

/// Tries transactions beside the load while a cluster is upgraded, and notes which processes ran this release then.
final class UpgradeWatch: Sendable {
  private typealias Attempt = UpgradeFinding.Attempt

  private static let interval: Duration = .milliseconds(100)

  private let cluster: DrilledCluster
  private let processes: [ClusterView.Process]
  /// They never repeat a request.
  private let clients: [DynamoClient]
  private let attempts: Mutex<[Attempt]> = Mutex([])
  private let upgraded: Mutex<Set<String>> = Mutex([])
  private let isStopped: Mutex<Bool> = Mutex(false)

  /// Nil without a cluster.
  init?(_ cluster: DrilledCluster?, _ view: ClusterView?, _ ledger: Ledger) {
    guard let cluster, let view else { return nil }
    self.cluster = cluster
    processes = view.processes.filter { $0.region == view.region && $0.kind != .other }
    clients = ledger.readers
  }

  func stop() { isStopped.withLock { $0 = true } }

  /// Until it is stopped and every attempt has ended.
  func run() async {
    let start: ContinuousClock.Instant = .now
    await withTaskGroup(of: Void.self) { group in
      for number in 0... {
        guard !isStopped.withLock({ $0 }), !Task.isCancelled else { return }
        group.addTask { await self.attempt(number, at: Clocks.seconds(ContinuousClock.now - start)) }
        try? await TaskTimer.sleep(for: Self.interval)
      }
    }
  }

  /// Reads the items of every attempt, until a read fails.
  func look() async -> UpgradeFinding {
    var all: [Attempt] = attempts.withLock { $0 }.sorted { $0.number < $1.number }
    for place in all.indices {
      let request: [UInt8] = Self.request("Get", "Key", all[place].number)
      guard let answer: [UInt8] = try? await clients[0].call("TransactGetItems", body: request) else { break }
      all[place].itemsFound = (try? JSONValue(parsing: answer))?["Responses"]?.elements?.count { $0["Item"] != nil }
    }
    return UpgradeFinding(attempts: all)
  }

  private func attempt(_ number: Int, at seconds: Double) async {
    let before: UpgradeFinding.Stage = stage()
    let outcome: RecordedTransaction.Outcome = await write(number)
    let attempt: Attempt = Attempt(
      number: number, sentSeconds: seconds, stageWhenSent: before, stageWhenAnswered: stage(), outcome: outcome)
    attempts.withLock { $0.append(attempt) }
  }

  private func write(_ number: Int) async -> RecordedTransaction.Outcome {
    do {
      _ = try await clients[number % clients.count].call(
        "TransactWriteItems", body: Self.request("Put", "Item", number))
      return .committed
    } catch {
      // Gantry answers with status 503 only if nothing was applied.
      guard case .service(let failure) = error, failure.status < 500 || failure.status == 503 else { return .unknown }
      return .aborted
    }
  }

  /// A process stays upgraded when it is down again.
  private func stage() -> UpgradeFinding.Stage {
    let condition: ClusterCondition? = try? cluster.look().cluster
    let running: [String] = processes.map(\.name).filter { condition?.runsThisRelease($0) ?? false }
    upgraded.withLock { $0.formUnion(running) }
    let names: Set<String> = upgraded.withLock { $0 }
    let nodes: [String] = processes.filter { $0.kind == .node }.map(\.name)
    if names.count == processes.count { return .allProcesses }
    return names.isSuperset(of: nodes) ? .allNodes : names.isDisjoint(with: nodes) ? .noNode : .someNodes
  }

  private static func request(_ action: String, _ member: String, _ number: Int) -> [UInt8] {
    let actions: [String] = (0..<UpgradeFinding.itemsOfAttempt).map {
      #"{"\#(action)":{"TableName":"\#(Ledger.table)","\#(member)":{"id":{"S":"upgrade-\#(number)-\#($0)"}}}}"#
    }
    return Array(#"{"TransactItems":[\#(actions.joined(separator: ","))]}"#.utf8)
  }
}
