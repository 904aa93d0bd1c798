import Environment
import Items
import TableKit
import Testing

@testable import Load

@Suite struct RateSearchTests {
  private func search(to rateMax: Double = 1e7, holds: (RateSearch.Attempt, Int) -> Bool) -> Double? {
    var search = RateSearch(from: 100, to: rateMax)
    for number in 0..<80 {
      guard let attempt = search.next else { return search.confirmed }
      search.take(holds(attempt, number) ? .held : .missed)
    }
    Issue.record("The search does not end.")
    return nil
  }

  @Test("Any capacity is found within 10 %, although one trial stalls")
  func capacities() throws {
    var random = SeededRandom(seed: 5)
    for _ in 0..<500 {
      let (capacity, stalled) = (Double(2 + random.below(2 << random.below(20))), Int(random.below(20)))
      let found = try #require(search { $0.rate <= capacity && $1 != stalled })
      #expect((capacity * 0.9...capacity).contains(found))
    }
  }

  @Test("Stalls in the first trials do not bound the search, but a tail that stays slow does", arguments: 0..<9)
  func slowTails(stalled: Int) {
    var search = RateSearch(from: 100, to: 1e7)
    for number in 0..<80 {
      if let attempt = search.next { search.take(number < stalled || attempt.rate > 1_300 ? .slowTail : .held) }
    }
    #expect((1_240...1_300).contains(search.confirmed ?? 0))
  }

  @Test("A spell of stalls does not bound the search, wherever it begins", arguments: 0..<12)
  func spells(first: Int) {
    var search = RateSearch(from: 100, to: 1e7)
    for number in 0..<200 {
      guard let attempt = search.next else { break }
      search.take(attempt.rate > 1_300 ? .missed : (first..<first + 15).contains(number) ? .disturbed : .held)
    }
    #expect(search.next == nil && (1_170...1_300).contains(search.confirmed ?? 0))
  }

  @Test("Only a confirmed rate is a result")
  func confirmation() {
    #expect(search { _, _ in false } == nil)
    #expect(search { attempt, _ in attempt.rate < 900 && !attempt.isConfirmation } == nil)
    #expect(search(to: 333) { _, _ in true } == 333)
  }

  private func trial(_ rate: Double, p50Ms: Double, _ change: (inout RunReport) -> Void = { _ in }) throws -> RateTrial
  {
    var report = ReportSamples.report(seconds: [])
    let times = ReportSamples.times(p50Ms)
    (report.total.errors, report.total.latency, report.total.serviceTime) = (0, times, times)
    change(&report)
    return RateTrial(RateSearch.Attempt(rate: rate), report, limits: [try Assertion(parsing: "p99<10ms")])
  }

  private func finding(_ missed: RateTrial...) throws -> RateFinding {
    let design = try #require(TableDesign(JSONValue(filled: TableRequests.simple("ttt"))))
    return RateFinding(
      rate: 900, RateEvidence(limits: [], designs: [design], trials: [try trial(900, p50Ms: 1)] + missed))
  }

  @Test("A growing queue is a miss, even within the limit of latency")
  func backlog() throws {
    #expect(try trial(1_000, p50Ms: 1) { $0.seconds = ReportSamples.report().seconds }.isHeld)
    #expect(try !trial(1_050, p50Ms: 1) { $0.seconds = ReportSamples.report().seconds }.isHeld)
  }

  @Test("The service is not blamed for the generator or the machine")
  func limits() throws {
    #expect(try finding().limit == .maximum)
    var stalled = try trial(1_000, p50Ms: 9)
    stalled.stallMs = 30
    #expect(try finding(stalled).limit == .noise)
    #expect(try finding(stalled, trial(1_020, p50Ms: 50)).limit == .service)
    #expect(try finding(trial(1_000, p50Ms: 9)).limit == .service)
    #expect(try finding(trial(1_000, p50Ms: 9) { $0.cpuMicrosecondsPerOperation = 950 }).limit == .generator)
    #expect(try finding(trial(1_000, p50Ms: 9) { $0.total.serviceTime = ReportSamples.times(1) }).limit == .noise)
    #expect(try finding(trial(60_000, p50Ms: 9) { $0.total.serviceTime = ReportSamples.times(1) }).limit == .generator)
    #expect(try finding(trial(100, p50Ms: 9), trial(400, p50Ms: 9), trial(1_000, p50Ms: 9)).limit == .noise)
  }

  @Test("The slow key is named, not the most frequent one")
  func hotKey() throws {
    let samples = (0..<1_000).map { number in
      let key = number < 50 ? "<slow>" : number < 600 ? "frequent" : "k\(number)"
      let call = WireCall("GetItem", body: Array(#"{"TableName":"ttt","Key":{"id":{"S":"\#(key)"}}}"#.utf8))
      return OperationSample(kind: number < 100 ? 1 : 0, calls: [call], latencyMs: number < 50 ? 40 : 1)
    }
    let found = try finding(trial(950, p50Ms: 9), trial(1_000, p50Ms: 9) { $0.samples = samples })
    #expect(found.bottleneck?.pattern == "update")
    #expect(found.bottleneck?.hotKey == Bottleneck.HotKey(table: "ttt", key: "<slow>", share: 0.05, shareOfSlow: 1))
    #expect(found.html(beside: nil).contains("&lt;slow&gt;") && found.html(beside: nil).contains("Latency over rate"))
  }
}
