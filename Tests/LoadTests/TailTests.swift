import Environment
import Items
import NIOCore
import TableKit
import Testing

@testable import Load
@testable import ReportKit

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
    return PatternTail(kind: "put", operations: 1_000, errors: errors, times, profile)
  }

  @Test func theHeaderIsReadAndThoseOfOthersAreNot() throws {
    let header =
      #"gantry;dur=61.5;desc="c1", disk;dur=60.250;desc="n2", later;dur=1, shard-3;desc="n2", shards;desc="6""#
    let timing = try #require(ServerTiming(header))
    #expect(timing.coordinator == "c1" && timing.totalMs == 61.5 && timing.shardCount == 6)
    #expect(timing.parts == [TimePart(.disk, at: "n2"): 60.25] && timing.leader == "n2")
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
    #expect(PatternTail(kind: "rare", operations: 30, errors: 0, times, profile).finding() == nil)
  }

  @Test func aBacklogIsBlamedOnlyIfTheServiceIsQuick() throws {
    #expect(try pattern([TimePart(.backlog): 900, TimePart(.leader): 300]).finding()?.cause == .leader)
    #expect(try pattern([TimePart(.backlog): 900, TimePart(.disk): 2]).finding()?.cause == .backlog)
  }

  @Test func cancellationsNameTheContendedItem() throws {
    var failure = WireFailure("TransactionCanceledException", effect: .none, isTransient: false)
    failure.reasons = ["None", "TransactionConflict"]
    var refused = RefusedCalls()
    let tail = try pattern(Self.quick, errors: 500) { profile in
      for number in 0..<10 {
        let puts = ["booking", "venue"].map { #"{"Put":{"TableName":"ttt","Item":{"id":{"S":"\#($0)"}}}}"# }
        let call = WireCall("TransactWriteItems", body: Array(#"{"TransactItems":[\#(puts[0]),\#(puts[1])]}"#.utf8))
        refused.keep(call, failure)
        profile.record(Self.quick, latencyMs: Double(number), failure: TimePart(after: failure))
      }
    }
    #expect(tail.finding() == PatternTail.Finding(cause: .locks, places: [], share: 0.5, isOfFailures: true))
    let design = try #require(TableDesign(JSONValue(filled: TableRequests.simple("ttt"))))
    #expect(refused.keys(among: [design])[.locks]?.key == "venue")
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

  private func events(_ entries: [String]) throws -> [String] {
    var watch = ClusterWatch()
    for (second, entry) in entries.enumerated() {
      for coordinator in ["c1", "c2"] {
        watch.see(try #require(ServerTiming("gantry;dur=1;desc=\(coordinator), \(entry)")), atSeconds: Double(second))
      }
    }
    return watch.events.withoutEchoes.map(\.text)
  }

  @Test func electionsAndSplitsAreNoticedOnce() throws {
    let states = [("n1", 4, 2), ("n1", 4, 2), ("n2", 5, 2), ("n2", 5, 3), ("n2", 5, 2)]
    let entries = states.map { "shard-1;desc=\($0), term-1;desc=\($1), shards;desc=\($2)" }
    #expect(try events(entries) == ["n2 leads shard 1", "split to 3 shards"])
  }

  @Test func readsShowAnElectionButALaggingReplicaDoesNot() throws {
    #expect(try events([4, 5, 4, 5].map { "term-1;desc=\($0)" }) == ["election in shard 1"])
  }

  @Test func aLongMergeIsOneEvent() throws {
    let merge = Array(repeating: "merge;desc=n3", count: 10)
    #expect(try events(merge + Array(repeating: "", count: 5) + merge) == ["n3 merges files", "n3 merges files"])
  }

  @Test(arguments: [(400, 400), (2_000, 250), (20_000, 100)]) func aHeavyLoadIsTimedLess(rate: Int, timed: Int) {
    var recorder = TailRecorder(kinds: 1, threads: 1)
    var client = DriverClient(number: 0)
    let count = (0..<10 * rate).count { number in
      let due = Instant(nanoseconds: UInt64(1 + number * (1_000_000_000 / rate)))
      client.begin(LoadOperation(kind: 0, WireCall("GetItem", body: [])), intended: due, due, isMeasured: true)
      return recorder.begins(client)
    }
    #expect(abs(count - 10 * timed) < 2 * timed)
  }

  @Test func anApplicationsBackOffCountsForTheErrorBeforeIt() throws {
    var observed = ObservedTail()
    for number in 0..<200 {
      var start = Double(number)
      if number % 20 == 0 {
        var refused = ObservedTail.Attempt(kind: "PutItem", seconds: start...start + 0.001)
        refused.operation = number
        refused.failure = ("ThrottlingException", [])
        observed.add(refused)
        start += 0.4
      }
      var good = ObservedTail.Attempt(kind: "PutItem", seconds: start...start + 0.002)
      good.operation = number
      good.timing = "gantry;dur=1;desc=c1, disk;dur=1;desc=n1"
      observed.add(good)
    }
    let main = try #require(observed.report(origin: 0)?.main())
    #expect(main.pattern.operations == 200 && main.finding.cause == .throttling && !main.finding.isOfFailures)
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
