internal import History
public import Load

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
  }

  public var drill: Drill
  /// The one that the drill ran on; nil where that is not known, as at an endpoint.
  public var topology: String?
  public var load: RunReport
  public var bands: [FaultBand]
  public var results: [Result]
  public var verdict: Verdict
  /// What a proof that all is right lacks, a clause each.
  public var gaps: [String]
  /// Why the drill proves nothing; nil where it proves something.
  public var invalidity: String? { gaps.isEmpty ? nil : gaps.joined(separator: "; ") }
  public var ledgerWrites: Int
  public var ledgerUnknown: Int
  /// The counts of each ``SideTraffic``.
  var traffic: [String: [String: Int]]
  public var checks: CheckSuite { sheet.checks(seconds: load.elapsedMs / 1_000) }
  public var missedUnderFaults: [String] { sheet.missedUnderFaults }

  var sheet: VerdictSheet {
    VerdictSheet(
      drill: drill, topology: topology, verdict: verdict, gaps: gaps, rows: results.map { VerdictRow($0) }, bands: bands
    )
  }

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
    (verdict, gaps) = (ruling.verdict, ruling.gaps)
  }
}
