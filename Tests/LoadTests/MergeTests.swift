import Environment
import ReportKit
import Testing

@testable import Load

@Suite struct MergeTests {
  private func times(_ microseconds: [UInt64]) -> Times { microseconds.reduce(into: Times()) { $0.record($1 * 1_000) } }

  private func part(_ text: String, _ microseconds: [UInt64]) throws -> (name: String, report: RunReport) {
    var report = ReportSamples.report()
    let counts = times(microseconds).counts()
    let kind = RunHistograms.Kind(succeeded: counts, failed: [], serviceTime: counts)
    let second = [times(microseconds).counts(isCoarse: true), []]
    report.settings.part = LoadPart(text)
    report.histograms = RunHistograms(
      kinds: [kind, RunHistograms.Kind(succeeded: [], failed: [], serviceTime: [])],
      seconds: report.seconds.map { _ in second })
    return (text, try RunReport(parsing: report.json))
  }

  @Test func thePercentilesAreThoseOfAllOperations() throws {
    var random = SeededRandom(seed: 1)
    let quick = (0..<9_000).map { _ in 1_000 + random.below(2_000) }
    let slow = (0..<1_000).map { _ in 50_000 + random.below(900_000) }
    let merged = try RunMerger([part("2/2", slow), part("1/2", quick)]).report
    let whole = times(quick + slow).summary
    #expect(merged.total.count == 10_000 && merged.settings.part == nil && merged.settings.clients == 128)
    for figure in [\LatencySummary.p50Ms, \.p99Ms, \.maxMs] {
      #expect(abs(merged.total.latency[keyPath: figure] / whole[keyPath: figure] - 1) < 0.002)
    }
    #expect(abs(merged.seconds[1].total.p99Ms / whole.p99Ms - 1) < 0.02)
  }

  @Test func onlyAllPartsOfOneLoadAreMerged() throws {
    var late = try part("2/2", [1])
    late.report.startedAt = "2026-01-02T03:04:07Z"
    let first = try part("1/2", [1])
    for wrong in [
      [first], [first, first], [first, late], [first, try part("2/3", [1])], [("a", ReportSamples.report())],
    ] {
      #expect(throws: LoadError.self) { try RunMerger(wrong) }
    }
  }

  @Test func generatorsWithDifferentThreadsShareEachOperationOnce() {
    let shares = [("1/3", 1), ("2/3", 4), ("3/3", 2)].flatMap { text, threads in
      var settings = LoadSettings(pace: .closed)
      settings.part = LoadPart(text)
      settings.threads = threads
      return (0..<threads).map(settings.share)
    }
    #expect((0..<100).allSatisfy { number in shares.count { number % $0.threads == $0.thread } == 1 })
    #expect(["0/2", "3/2", "1", "1/2/3", "a/b", "1/1001"].allSatisfy { LoadPart($0) == nil })
  }
}
