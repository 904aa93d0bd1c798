internal import Admin
internal import Client
internal import Load
internal import OS
internal import Synchronization

/// Clients that flood a table of their own. Half of them put large items, and the others read all of these in batches.
final class FloodClients: Sendable {
  static let table = "gantry-drill-flooded"
  static let itemBytes = 390_000
  static let items = 10
  /// A client that repeats a refused call at once would mostly load the drill's own process.
  private static let backOff = Duration.milliseconds(100)

  /// What came of the calls of one flood.
  struct Tally: Sendable, Equatable, CustomStringConvertible {
    var served = 0
    var throttled = 0
    var failed = 0

    var description: String { "\(served) calls were served, \(throttled) were throttled, and \(failed) failed" }
  }

  private struct State {
    var task: Task<Void, Never>?
    var count = 0
    var tally = Tally()
  }

  private let state = Mutex(State())

  /// How many clients run now.
  var count: Int { state.withLock { $0.count } }
  /// Of the latest flood.
  var tally: Tally { state.withLock { $0.tally } }

  static func makeTable(by client: DynamoClient) async throws {
    try await client.createTable(named: table, request: TableRequests.simple(table))
  }

  /// Replaces an earlier flood.
  func start(_ count: Int, against view: ClusterView) {
    let endpoints = view.endpoints
    let region = view.region
    guard !endpoints.isEmpty else { return }
    state.withLock { state in
      state.task?.cancel()
      state = State(count: count)
      state.task = Task {
        await HTTPClient.during { http in
          let client = DynamoClient(
            endpoints: endpoints, region: region, http: http, retries: .none, skipsErrorRules: true)
          await self.run(count, by: client)
        }
      }
    }
  }

  func stop() {
    state.withLock { state in
      state.task?.cancel()
      state.count = 0
    }
  }

  private func run(_ count: Int, by client: DynamoClient) async {
    let keys = (0..<Self.items).map { #""id":{"S":"\#($0)"}"# }
    let value = String(repeating: "x", count: Self.itemBytes)
    let puts = keys.map { Array(#"{"TableName":"\#(Self.table)","Item":{\#($0),"v":{"S":"\#(value)"}}}"#.utf8) }
    let batch = Array(#"{"RequestItems":{"\#(Self.table)":{"Keys":[{\#(keys.joined(separator: "},{"))}]}}}"#.utf8)
    await withTaskGroup { group in
      for number in 0..<count {
        let (operation, body) =
          number.isMultiple(of: 2) ? ("PutItem", puts[number / 2 % puts.count]) : ("BatchGetItem", batch)
        group.addTask { while !Task.isCancelled { await self.call(operation, body, by: client) } }
      }
    }
  }

  private func call(_ operation: String, _ body: [UInt8], by client: DynamoClient) async {
    do {
      _ = try await client.call(operation, body: body)
      note { $0.served += 1 }
    } catch {
      let isThrottled = error.code == "ThrottlingException"
      note { if isThrottled { $0.throttled += 1 } else { $0.failed += 1 } }
      try? await TaskTimer.sleep(for: Self.backOff)
    }
  }

  /// A call that outlasts its flood must not count for the next one.
  private func note(_ change: (inout Tally) -> Void) {
    state.withLock { if !Task.isCancelled { change(&$0.tally) } }
  }
}

extension Drill {
  /// Whether it needs the table of ``FloodClients``.
  var floods: Bool { timeline.contains { $0.fault is FloodTable } }
}
