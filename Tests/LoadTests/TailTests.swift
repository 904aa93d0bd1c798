import Environment
import Items
import NIOCore
import TableKit
import Testing

@testable import Load

@Suite struct TailTests {
  private static let quick = [TimePart(.disk, at: "n1"): 1.0, TimePart(.network, at: "c1"): 0.5]

  /// 980 quick operations, and 20 that spent their time like this.
  private func pattern(_ slow: [TimePart: Double], errors: Int = 0, _ change: (inout TailProfile) -> Void = { _ in })
    throws -> PatternTail
  {
    var profile = TailProfile()
    let slowMs = slow.values.reduce(0, +)
    for _ in 0..<980 { profile.record(Self.quick, latencyMs: 1.5) }
    for _ in 0..<20 { profile.record(slow, latencyMs: slowMs) }
    change(&profile)
    let times = ReportSamples.times(slowMs / 4)
    let operation = OperationReport(kind: "put", count: 1_000, errors: errors, latency: times, serviceTime: times)
    let design = try #require(TableDesign(JSONValue(filled: TableRequests.simple("ttt"))))
    return PatternTail(operation, profile, designs: [design])
  }

  @Test func theHeaderIsReadAndThoseOfOthersAreNot() throws {
    let header =
      #"gantry;dur=61.5;desc="c1", disk;dur=60.250;desc="n2", later;dur=1, shard-3;desc="n2", shards;desc="6""#
    let timing = try #require(ServerTiming(header))
    #expect(timing.coordinator == "c1" && timing.totalMs == 61.5 && timing.shardCount == 6)
    #expect(timing.parts == [TimePart(.disk, at: "n2"): 60.25] && timing.leaders == [3: "n2"])
    #expect(ServerTiming("cdn-cache-miss, queue;dur=5") == nil)
    #expect(ServerTiming("gantry;dur=nan, disk;dur=-1,,;")?.totalMs == 0)
  }

  @Test func theTailIsTheSlowestHundredthOfASortedList() {
    var random = SeededRandom(seed: 1)
    let times = (0..<5_000).map { _ in 1 / (random.unit() + 0.001) }
    var halves = [TailProfile(), TailProfile()]
    for (number, ms) in times.enumerated() { halves[number % 2].record([TimePart(.service): ms], latencyMs: ms) }
    var whole = halves[0]
    whole.add(halves[1])
    let expected = times.sorted().suffix(50).reduce(0, +)
    #expect(whole.tail.operations == 50)
    #expect(abs(whole.tail.ms.values.reduce(0, +) / expected - 1) < 0.01)
  }

  @Test func theMainCauseIsNamedWithItsNodes() throws {
    let slow = [TimePart(.disk, at: "n1"): 30.0, TimePart(.disk, at: "n3"): 40, TimePart(.disk, at: "n2"): 1]
    let finding = try pattern(slow.merging([TimePart(.queue, at: "n2"): 9], uniquingKeysWith: +)).finding()
    #expect(finding?.cause == .disk && finding?.places == ["n1", "n3"])
  }

  @Test func aQuickOrMixedTailHasNoCause() throws {
    #expect(try pattern([TimePart(.disk, at: "n1"): 9]).finding() == nil)
    #expect(try pattern([TimePart(.disk, at: "n1"): 9]).finding(slowMs: 5)?.cause == .disk)
    #expect(try pattern([TimePart(.disk): 30, TimePart(.queue): 30, TimePart(.network): 30]).finding() == nil)
  }

  @Test func oneSlowOperationOfARarePatternIsNoCause() {
    var profile = TailProfile()
    profile.record([TimePart(.network): 28], latencyMs: 28)
    let times = ReportSamples.times(7)
    let operation = OperationReport(kind: "rare", count: 30, latency: times, serviceTime: times)
    #expect(PatternTail(operation, profile, designs: []).finding() == nil)
  }

  @Test func aBacklogIsBlamedOnlyIfTheServiceIsQuick() throws {
    #expect(try pattern([TimePart(.backlog): 900, TimePart(.leader): 300]).finding()?.cause == .leader)
    #expect(try pattern([TimePart(.backlog): 900, TimePart(.disk): 2]).finding()?.cause == .backlog)
  }

  @Test func cancellationsNameTheContendedItem() throws {
    var failure = WireFailure("TransactionCanceledException", effect: .none, isTransient: false)
    failure.reasons = ["None", "TransactionConflict"]
    let tail = try pattern(Self.quick, errors: 500) { profile in
      for number in 0..<10 {
        let puts = ["booking", "venue"].map { #"{"Put":{"TableName":"ttt","Item":{"id":{"S":"\#($0)"}}}}"# }
        let call = WireCall("TransactWriteItems", body: Array(#"{"TransactItems":[\#(puts[0]),\#(puts[1])]}"#.utf8))
        profile.keep(TailProfile.Refusal(call: call, failure: failure))
        profile.record(Self.quick, latencyMs: Double(number), failure: TimePart(after: failure))
      }
    }
    #expect(tail.finding() == PatternTail.Finding(cause: .locks, places: [], share: 0.5, isOfFailures: true))
    #expect(tail.keys[.locks]?.key == "venue")
  }

  @Test func aStallOfTheGeneratorIsNotTheServices() {
    var recorder = TailRecorder(kinds: 1, threads: 1)
    var client = DriverClient(number: 0)
    let start = Instant(nanoseconds: 1_000_000)
    client.begin(LoadOperation(kind: 0, WireCall("GetItem", body: [])), intended: start, start, isMeasured: true)
    client.sent = start
    let isTimed = recorder.begins(client)
    recorder.isAlive(at: start + .milliseconds(10))
    let end = start + .milliseconds(510)
    recorder.answered(client, WireAnswer(body: .init()), now: end, since: start)
    recorder.ends(client, .done, now: end)
    #expect(isTimed && recorder.profiles[0].tail.ms == [TimePart(.generator): 500, TimePart(.service): 10])
  }

  @Test func electionsAndSplitsAreNoticedOnce() throws {
    var watch = ClusterWatch()
    for (second, (leader, shards)) in [("n1", 2), ("n1", 2), ("n2", 2), ("n2", 3), ("n2", 2)].enumerated() {
      for coordinator in ["c1", "c2"] {
        let header = "gantry;dur=1;desc=\(coordinator), shard-1;desc=\(leader), shards;desc=\(shards)"
        watch.see(try #require(ServerTiming(header)), atSeconds: Double(second))
      }
    }
    #expect(watch.events.withoutEchoes.map(\.text) == ["n2 leads shard 1", "split to 3 shards"])
  }

  @Test func conflictsBeyondTheirShareAreNotAllowed() {
    var allowance = ConflictAllowance(kinds: 1)
    let allowed = (0..<1_000).count { _ in
      allowance.countOperation(of: 0)
      return allowance.allowsConflict(of: 0, shareMax: 0.0625)
    }
    #expect(allowed == 63)
  }
}
