internal import Client
internal import Items
internal import Load
internal import OS
internal import Restoring
internal import Synchronization
internal import Tables

/// Writers whose every step is known, so that the table's content at any moment can be told.
///
/// A writer has keys of its own, all over the shards, and takes one step at a time. So a correct restore shows the first
/// steps of each writer and no others. A later step without an earlier one, or half a transaction, matches no such state.
final class KnownHistory: Sendable {
  static let table: String = "gantry-drill-history"
  private static let writerCount: Int = 4
  private static let keysEach: Int = 50
  private static let batchMax: Int = 25
  private static let pause: Duration = .milliseconds(20)

  /// A put, a delete, or a transaction of two puts and a delete.
  struct Step: Sendable {
    /// They get the step's number, from 1.
    var puts: [String]
    var deletes: [String]
    var sentAt: BackupTime
    /// Nil if no answer came.
    var acknowledgedAt: BackupTime?
  }

  struct Writer: Sendable {
    var keys: [String]
    var steps: [Step] = []
  }

  private struct State {
    var writers: [Writer] = (0..<writerCount).map { writer in Writer(keys: (0..<keysEach).map { "\(writer)-\($0)" }) }
    var isStopped: Bool = false
    var task: Task<Void, Never>?
  }

  private let state: Mutex<State> = Mutex(State())

  var writers: [Writer] { state.withLock { $0.writers } }

  func makeTable(by client: DynamoClient) async throws {
    try await client.createTable(named: Self.table, request: TableRequests.simple(Self.table))
  }

  /// - Parameter clients: they must not repeat a request by themselves.
  func start(by clients: [DynamoClient]) {
    let task: Task<Void, Never> = Task {
      await withDiscardingTaskGroup { group in
        for writer in 0..<Self.writerCount {
          group.addTask { await self.write(writer, by: clients[writer % clients.count]) }
        }
      }
    }
    state.withLock { $0.task = task }
  }

  /// No further step begins.
  func abandon() { state.withLock { $0.isStopped = true } }

  /// Also waits for the steps under way.
  func stop() async {
    abandon()
    await state.withLock { $0.task }?.value
  }

  /// A step without an answer is the writer's last: it could take effect after a later one.
  private func write(_ writer: Int, by client: DynamoClient) async {
    while let (step, number) = nextStep(of: writer) {
      let (operation, body): (String, String) = Self.request(step, number)
      do throws(CallError) {
        _ = try await client.call(operation, body: Array(body.utf8))
        state.withLock { $0.writers[writer].steps[number - 1].acknowledgedAt = .now }
      } catch {
        if error.isOutcomeUnknown { return }
        state.withLock { _ = $0.writers[writer].steps.removeLast() }
      }
      try? await TaskTimer.sleep(for: Self.pause)
    }
  }

  private func nextStep(of writer: Int) -> (Step, Int)? {
    state.withLock { state in
      guard !state.isStopped else { return nil }
      let (keys, number): ([String], Int) = (state.writers[writer].keys, state.writers[writer].steps.count + 1)
      let chosen: [String] = [0, 17, 31].map { keys[(number * 7 + $0) % keys.count] }
      let (puts, deletes): ([String], [String]) =
        number % 3 == 0
        ? ([chosen[0], chosen[1]], [chosen[2]]) : number % 7 == 0 ? ([], [chosen[0]]) : ([chosen[0]], [])
      let step: Step = Step(puts: puts, deletes: deletes, sentAt: .now)
      state.writers[writer].steps.append(step)
      return (step, number)
    }
  }

  /// The bodies of BatchWriteItem requests.
  static var deletionOfAll: [String] {
    let deletes: [String] = State().writers.flatMap(\.keys).map { #"{"DeleteRequest":{"Key":{"id":{"S":"\#($0)"}}}}"# }
    return stride(from: 0, to: deletes.count, by: batchMax).map { (start: Int) -> String in
      let batch: String = deletes[start...].prefix(batchMax).joined(separator: ",")
      return #"{"RequestItems":{"\#(table)":[\#(batch)]}}"#
    }
  }

  private static func deletion(of key: String) -> String { #"{"TableName":"\#(table)","Key":{"id":{"S":"\#(key)"}}}"# }

  private static func request(_ step: Step, _ number: Int) -> (String, String) {
    let puts: [String] = step.puts.map {
      #"{"TableName":"\#(table)","Item":{"id":{"S":"\#($0)"},"step":{"N":"\#(number)"}}}"#
    }
    let deletes: [String] = step.deletes.map(deletion)
    guard puts.count + deletes.count > 1 else {
      return puts.isEmpty ? ("DeleteItem", deletes[0]) : ("PutItem", puts[0])
    }
    let actions: [String] = puts.map { #"{"Put":\#($0)}"# } + deletes.map { #"{"Delete":\#($0)}"# }
    return ("TransactWriteItems", #"{"TransactItems":[\#(actions.joined(separator: ","))]}"#)
  }

  /// The step of each item, by its key.
  static func items(of table: String, by client: BackupClient) async throws -> [String: Int] {
    var items: [String: Int] = [:]
    for item in try await TableClient(table, client.client).items(.scan) {
      items[item.string(named: "id") ?? ""] = item.number(named: "step")?.integer ?? -1
    }
    return items
  }
}
