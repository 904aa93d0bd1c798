internal import Load
package import ReportKit

/// What came of a drill without one of the guards that it stands on, and with other faults than its own.
public struct SelftestReport: Sendable {
  /// What the drill said under a control.
  public struct Finding: Sendable {
    public var control: Control
    /// Nil where it could not be carried out.
    public var report: DrillReport?
    /// Why not.
    public var failure: String?

    public init(_ control: Control, _ report: DrillReport?, failure: String? = nil) {
      (self.control, self.report, self.failure) = (control, report, failure)
    }

    /// Whether the drill told this from a cluster that nothing can harm.
    public var isSeen: Bool { report.map { $0.verdict != .held && !isBusy } ?? false }

    /// The machine alone would have kept the drill from holding.
    package var isBusy: Bool { report?.cause == .busy }

    /// What it was seen by.
    var reason: String {
      guard let report else { return failure ?? "" }
      let missed = report.results.filter { $0.isHeld == false }.map { "\($0.expectation.text): \($0.measured)" }
      return missed.isEmpty ? report.gaps.first ?? "every expectation held" : missed.joined(separator: "; ")
    }
  }

  /// As the self-test ran it.
  public var drill: Drill
  /// Nil where it could not be carried out.
  public var report: DrillReport?
  /// Why not.
  public var failure: String?
  /// Empty where none was run.
  public var controls: [Finding] = []

  public init(_ drill: Drill, _ report: DrillReport) {
    self.drill = drill
    self.report = report
  }

  public init(_ drill: Drill, failure: String) {
    self.drill = drill
    self.failure = failure
  }

  var removedSafeguard: RemovedSafeguard {
    guard let removedSafeguard = drill.removedSafeguard else { fatalError("A self-test takes something away.") }
    return removedSafeguard
  }

  /// The expectations that had to be missed, and what became of them.
  private var results: [DrillReport.Result] {
    report?.results.filter { removedSafeguard.missed.contains($0.expectation.kind) } ?? []
  }

  /// Whether the drill saw that the guard was gone, by every expectation that its file names.
  public var isRed: Bool { !results.isEmpty && results.allSatisfy { $0.isHeld == false } && !isBusy }

  /// Everything was missed that had to be, but the machine explains one of these misses.
  package var isBusy: Bool {
    guard let report, results.allSatisfy({ $0.isHeld == false }) else { return false }
    return zip(report.results, report.sheet.rows).contains { result, row in
      removedSafeguard.missed.contains(result.expectation.kind) && report.sheet.causeOfMiss(row) == .busy
    }
  }

  /// The repeated attempts of all its runs.
  private var attemptLines: [String] {
    let reports: [DrillReport] = ([report] + controls.map(\.report)).compactMap { $0 }
    return reports.flatMap { run -> [String] in run.sheet.attemptLines.map { "\(run.drill.title): \($0)\n" } }
  }

  /// Whether the drill can be believed: it was red without its guard, and held under no control.
  public var isPassed: Bool { isRed && controls.allSatisfy(\.isSeen) }

  package var checks: CheckSuite {
    let red = CheckSuite.Check(
      name: "it is missed without \(removedSafeguard.without)", outcome: isRed ? .passed : .failed,
      detail: failure ?? word, output: attemptLines.joined(), cause: isBusy ? DrillCause.busy.rawValue : nil)
    let others = controls.map {
      CheckSuite.Check(
        name: "it does not hold with \($0.control.rawValue)", outcome: $0.isSeen ? .passed : .failed, detail: $0.reason,
        cause: $0.isBusy ? DrillCause.busy.rawValue : nil)
    }
    let seconds = ([report] + controls.map(\.report)).compactMap { $0?.checks.seconds }.reduce(0, +)
    return CheckSuite(
      name: "self-test \(drill.source)", verdict: isPassed ? "passed" : "failed", seconds: seconds,
      checks: [red] + others)
  }

  /// A drill is blind only if it ran and measured a pass.
  private var word: String {
    if isRed { return "red" }
    if isBusy { return "BUSY" }
    guard let report else { return "FAILED" }
    return report.verdict == .invalid ? "INVALID" : "BLIND"
  }

  /// A table of all, for a terminal.
  public static func summary(_ tests: [SelftestReport]) -> String {
    var table = TextTable(["", "drill", "without", "had to be missed", "measured"], words: [0, 1, 2, 3, 4])
    for test in tests {
      let word = test.word
      guard test.report != nil else {
        table.add([word, test.drill.source, test.removedSafeguard.without, test.failure ?? ""])
        add(test.controls, to: &table)
        continue
      }
      for (number, result) in test.results.enumerated() {
        let own = number == 0 ? [word, test.drill.source, test.removedSafeguard.without] : ["", "", ""]
        table.add(own + [result.expectation.text, result.measured + (result.isHeld == true ? ", held" : "")])
      }
      if !test.isRed, let gaps: String = test.report?.invalidity { table.add(["", "", "", "invalid", gaps]) }
      add(test.controls, to: &table)
    }
    let blind = tests.count { !$0.isRed }
    let sentence =
      blind == 0
      ? (tests.count == 1 ? "The drill" : "All \(tests.count) drills") + " turned red, as expected."
      : "\(blind) of \(tests.count) drills did not turn red: a pass of these drills proves nothing."
    let fooled = tests.count { $0.controls.contains { !$0.isSeen && !$0.isBusy } }
    let controls =
      fooled == 0
      ? "" : "\(fooled) of \(tests.count) drills held under a total outage or without a fault, or failed to run.\n"
    let busy = tests.count { $0.isBusy || $0.controls.contains(where: \.isBusy) }
    let advice = busy == 0 ? "" : "The machine was too busy to judge \(busy) of \(tests.count) drills.\n"
    let attempts: [String] = tests.flatMap { $0.attemptLines }
    return "\(table.text)\(attempts.joined())\(sentence)\n\(controls)\(advice)"
  }

  private static func add(_ controls: [Finding], to table: inout TextTable) {
    for finding in controls {
      let word = finding.report?.verdict.rawValue.uppercased() ?? "FAILED"
      let mark = finding.isSeen ? "seen" : finding.isBusy ? "BUSY" : "FOOLED"
      table.add([mark, "", "with \(finding.control.rawValue)", word, finding.reason])
    }
  }
}
