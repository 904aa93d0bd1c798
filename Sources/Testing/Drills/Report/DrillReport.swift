internal import History
public import Load
package import ReportKit

/// The verdict of a drill, and what it rests on.
public struct DrillReport: DrillOutcome {
  public enum Verdict: String, Sendable {
    case held, missed
    /// Nothing is known to be wrong, and the proof that all is right has gaps.
    case invalid
  }

  public struct Result: Sendable, Equatable {
    public var expectation: Expectation
    /// Nil: it was not measured, and why stands in ``evidence``.
    public var isHeld: Bool?
    /// With its unit.
    public var measured: String
    /// What it was seen by.
    public var evidence: String
    /// Set by a judge that alone knows the wait behind its figure.
    var overrun: Overrun?
  }

  public var drill: Drill
  /// The one that the drill ran on; nil where that is not known, as at an endpoint.
  public var topology: String?
  public var load: RunReport
  public var bands: [FaultBand]
  public var results: [Result]
  public var verdict: Verdict { sheet.verdict }
  public var cause: DrillCause? { sheet.cause }
  public var brief: String { sheet.brief }
  /// What a proof that all is right lacks, a clause each.
  public var gaps: [String] { sheet.gaps }
  /// Why the drill proves nothing; nil where it proves something.
  public var invalidity: String? { gaps.isEmpty ? nil : gaps.joined(separator: "; ") }
  public var ledgerWrites: Int
  public var ledgerUnknown: Int
  /// The counts of each ``SideTraffic``.
  var traffic: [String: [String: Int]]
  package var checks: CheckSuite { sheet.checks(seconds: load.elapsedMs / 1_000) }
  public var missedUnderFaults: [String] { sheet.missedUnderFaults }

  private(set) var sheet: VerdictSheet

  init(_ drill: Drill, _ evidence: DrillEvidence) {
    self.drill = drill
    topology = evidence.topology
    load = evidence.load
    ledgerWrites = evidence.ledgerWrites
    ledgerUnknown = evidence.ledgerUnknown
    traffic = evidence.traffic.mapValues(\.counts)
    let results: [Result] = drill.expectations.map {
      evidence.interruption == nil
        ? Judge(evidence).judge($0)
        : Result(expectation: $0, isHeld: nil, measured: "not judged", evidence: "the drill was interrupted")
    }
    self.results = results
    let total = evidence.load.total
    let load = LoadEvidence(
      seconds: evidence.load.elapsedMs / 1_000, rate: drill.load.rate, answered: total.count - total.errors,
      answeredMin: drill.load.operationsMin, use: evidence.use)
    bands = evidence.faults.map { Ruling.band(of: $0, load) }
    let unmet: [String] = evidence.load.assertions.filter { !$0.isHeld }
      .map { "the load missed '\($0.text)': \($0.measured)" }
    let ruling =
      evidence.interruption.map { Ruling(interruption: $0) }
      ?? Ruling(evidence.faults, load, results, surprises: evidence.surprises + unmet)
    let rows = results.map { result -> VerdictRow in
      var row = VerdictRow(result)
      if result.isHeld == false { row.miss = MissJudge(evidence: evidence).miss(of: result) }
      return row
    }
    var lateGaps = Ruling.overruns(of: evidence.faults, loadEnd: load.seconds)
    if total.errors == 0, let shortage = load.shortage { lateGaps[shortage.gap] = shortage.overrun }
    sheet = VerdictSheet(
      drill: drill, topology: evidence.topology, verdict: ruling.verdict, gaps: ruling.gaps, rows: rows, bands: bands,
      machine: evidence.machine, lateGaps: lateGaps,
      sawWrongData: evidence.load.wrongTotals > 0 || evidence.convergence?.sawDifference == true)
  }

  package func after(_ attempts: [any DrillOutcome]) -> any DrillOutcome {
    var report = self
    report.sheet.earlierAttempts = attempts
    return report
  }
}
