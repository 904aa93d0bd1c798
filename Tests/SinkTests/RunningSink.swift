import Items
import Logging
import Telemetry
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// A sink that runs until `stop` is called.
struct RunningSink {
  let task: Task<Void, any Error>
  let metrics: SinkMetrics

  init(
    _ api: any StreamsAPI, _ target: PostgresTarget, owner: String = "one", mapping: Mapping,
    retentionSeconds: Double = 86_400, log: CollectedLog = CollectedLog(), change: (inout SinkPlan) -> Void = { _ in }
  ) {
    var registry = MetricRegistry()
    let metrics = SinkMetrics(&registry, retentionSeconds: retentionSeconds)
    self.metrics = metrics
    var plan = SinkPlan(table: TestBench.table, target: target, mapping: mapping, owner: owner)
    plan.tickMs = 20
    plan.pace.activeMs = 2
    plan.pace.idleMsMax = 5
    change(&plan)
    let runner = SinkRunner(plan, api: api, metrics: metrics, logger: Logger(label: "sink") { _ in log })
    task = Task { try await runner.run() }
  }

  func stop() async throws {
    task.cancel()
    try await task.value
  }
}

/// Asks again and again. It counts tries instead of time, because other tests may hold all threads for many minutes.
func wait(_ what: String, _ condition: () async throws -> Bool) async throws {
  for _ in 0..<60_000 {
    if try await condition() { return }
    try await Task.sleep(for: .milliseconds(5))
  }
  Issue.record("there was never: \(what)")
  throw SinkError(what)
}

extension Connection {
  /// Whether the mirror holds exactly these items.
  func mirrors(_ items: [AttributeMap]) throws -> Bool {
    let rows = try query("SELECT attributes::text FROM gantry_mirror")
    let mirrored = Set((0..<rows.count).compactMap { rows.text($0, 0) })
    let expected = ArrayColumn(.text, items.map { PlainJSON.object($0) })
    let normal = try query("SELECT v::jsonb::text FROM unnest($1::text[]) v", [.array(expected)])
    return mirrored == Set((0..<normal.count).compactMap { normal.text($0, 0) }) && rows.count == normal.count
  }

  func hasLoadedTable() throws -> Bool {
    guard !(try query("SELECT to_regclass('gantry_loads')").isNull(0, 0)) else { return false }
    return try query("SELECT count(*) FROM gantry_loads WHERE state = 'done'").integer(0, 0) == 1
  }
}
