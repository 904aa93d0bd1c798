import History
import Settings
import Testing

@testable import Drills
@testable import Load
@testable import ReportKit

/// A fault lasts from 5 s to 25 s of a load of 30 s. Three keys take ten writes a second each.
struct LastingFaultTests {
  private static let failures = "failed_requests: {max: 0, after: 5s}"
  private static let slowdown = "write_slowdown: {max: 2, after: 10s}"
  private static let changes = "leader_changes: {max: 0, after: 10s}"
  private static let rebuilt = "rebuilt_within_s: 12"

  private func drill(_ expected: String, fault: String = "kill") throws -> Drill {
    try Drill.parse(
      "title: a\nload: {duration: 30s}\ntimeline: [{at: 5s, fault: \(fault), duration: 20s}]\nexpect: {\(expected)}\n",
      source: "test")
  }

  private func write(_ key: String, atMs: Int64, forMs: Int64, _ outcome: HistoryOutcome = .ok) -> HistoryEntry {
    HistoryEntry(
      client: "c", .delete, keys: [key], invoked: atMs * 1_000_000, returned: (atMs + forMs) * 1_000_000,
      outcome: outcome)
  }

  /// Writes take 4 ms, except those of the key `a` that are sent during `slow`.
  private func writes(slow: Range<Int64> = 0..<0, ms: Int64 = 200, _ outcome: HistoryOutcome = .ok) -> [HistoryEntry] {
    var history: [HistoryEntry] = []
    for at in stride(from: Int64(0), to: 30_000, by: 100) {
      history.append(slow.contains(at) ? write("a", atMs: at, forMs: ms, outcome) : write("a", atMs: at, forMs: 4))
      history += [write("b", atMs: at, forMs: 4), write("c", atMs: at, forMs: 4)]
    }
    return history
  }

  private func samples(electionAt: Int = 0, leaderless: Range<Int> = 0..<0, lacking: Range<Int> = 0..<0)
    -> [ShardSample]
  {
    (0..<30).map { (second: Int) in
      let elections = second < electionAt ? 0 : 1
      return ShardSample(
        seconds: Double(second), elections: leaderless.contains(second) ? nil : elections,
        lackingCopies: lacking.contains(second) ? 3 : 0)
    }
  }

  private func holds(_ expected: String, _ change: (inout DrillEvidence) -> Void) throws -> Bool? {
    let load = RunReport(
      settings: RunSettings(workload: "registers", seed: 1, endpoints: [], clients: 1, durationMs: 0, warmUpMs: 0),
      startedAt: "", elapsedMs: 30_000,
      total: OperationReport(kind: "all", latency: LatencySummary(), serviceTime: LatencySummary()),
      cpuMicrosecondsPerOperation: 0)
    let kill = FaultEvidence(
      action: KillProcess(names: ["n1"]), band: FaultBand(text: "kill n1", fromSeconds: 5, toSeconds: 25, gap: nil))
    var evidence = DrillEvidence(load: load, history: writes(), faults: [kill], convergence: nil)
    evidence.shards = samples(lacking: 5..<12)
    change(&evidence)
    return Judge(evidence).judge(try drill(expected).expectations[0]).isHeld
  }

  @Test(arguments: [failures, slowdown, changes, rebuilt]) func nothingHoldsUnmeasured(expected: String) throws {
    #expect(try drill(expected).expectations.map(\.text) == [expected])
    #expect(try holds(expected) { _ in } == true)
    #expect(try holds(expected) { $0.faults = [] } == nil)
    #expect(try holds(expected) { $0.faults[0].easedSeconds = 9 } == nil)
    let unseen = try holds(expected) {
      $0.history.removeAll { $0.invoked > 9_000_000_000 }
      $0.shards.removeAll { $0.seconds > 9 }
    }
    #expect(unseen == nil)
  }

  @Test func aRequestFailsWhenItEndsWithoutSuccess() throws {
    func holds(with request: HistoryEntry) throws -> Bool? {
      try self.holds(Self.failures) { $0.history.append(request) }
    }
    #expect(try holds(with: write("a", atMs: 6_000, forMs: 3_000, .fail)) == true)
    #expect(try holds(with: write("a", atMs: 12_000, forMs: 9_000)) == true)
    #expect(try holds(with: write("a", atMs: 6_000, forMs: 10_000, .unknown)) == false)
    #expect(try holds(with: write("a", atMs: 26_000, forMs: 1, .fail)) == false)
  }

  @Test func aFailureOutsideTheHistoryIsNotOverlooked() throws {
    #expect(try holds(Self.failures) { $0.load.retries = 1 } == nil)
  }

  @Test func quickKeysDoNotHideASlowOne() throws {
    #expect(try holds(Self.slowdown) { $0.history = writes(slow: 5_000..<15_000) } == true)
    #expect(try holds(Self.slowdown) { $0.history = writes(slow: 5_000..<25_000, ms: 7) } == true)
    #expect(try holds(Self.slowdown) { $0.history = writes(slow: 5_000..<25_000, ms: 9) } == false)
    #expect(try holds(Self.slowdown) { $0.history = writes(slow: 5_000..<25_000, ms: 1, .fail) } == false)
    #expect(try holds(Self.slowdown) { $0.history.append(write("rare", atMs: 0, forMs: 4)) } == nil)
    #expect(try holds(Self.slowdown) { $0.history.removeFirst(150) } == nil)
  }

  @Test func leadersMayChangeAtFirstAndAfterTheFault() throws {
    #expect(try holds(Self.changes) { $0.shards = samples(electionAt: 14) } == true)
    #expect(try holds(Self.changes) { $0.shards = samples(electionAt: 27) } == true)
    #expect(try holds(Self.changes) { $0.shards = samples(electionAt: 16) } == false)
    #expect(try holds(Self.changes) { $0.shards = samples(electionAt: 14, leaderless: 14..<17) } == false)
    #expect(try holds(Self.changes) { $0.shards = samples(electionAt: 27, leaderless: 24..<27) } == false)
    #expect(try holds(Self.changes) { $0.shards = samples(leaderless: 24..<30) } == nil)
  }

  @Test func aChangeThatMayHaveComeInTimeIsNoMiss() throws {
    let sparse = samples(electionAt: 14).filter { $0.seconds < 13 || $0.seconds > 16 }
    #expect(try holds(Self.changes) { $0.shards = sparse } == nil)
  }

  @Test func aNodeThatReturnsIsNoRebuild() throws {
    #expect(try holds(Self.rebuilt) { $0.shards = samples(lacking: 5..<18) } == false)
    #expect(try holds(Self.rebuilt) { $0.shards = samples(lacking: 5..<26) } == false)
    #expect(try holds(Self.rebuilt) { $0.shards = samples() } == nil)
  }

  @Test(arguments: [
    ("failed_requests: 0", "expected keys with values (max, after)"),
    ("write_slowdown: {after: 5s}", "'max' is missing"),
    ("leader_changes: {max: 0, after: 20s}", "let the first fault last longer"),
    ("rebuilt_within_s: 5", "needs kill, stop or pause"),
  ]) func whatCannotBeMeasuredIsRefused(expected: String, message: String) {
    let error = #expect(throws: SettingsError.self) { try drill(expected, fault: "slow-disk") }
    #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
  }
}
