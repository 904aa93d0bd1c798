internal import Items
public import Load

/// The report of a drill, with its own load or around a command.
public protocol DrillOutcome: Sendable {
  var verdict: DrillReport.Verdict { get }
  var json: [UInt8] { get }
  var html: String { get }
  func summary(isColoured: Bool, showsCostTable: Bool) -> String
  var checks: CheckSuite { get }
  /// The expectations that were missed. Empty if no fault had begun.
  var missedUnderFaults: [String] { get }
}

/// One expectation and what came of it.
struct VerdictRow: Sendable, Equatable {
  var expected: String
  var meaning: String
  /// Nil: it was not measured, and ``evidence`` says why.
  var isHeld: Bool?
  var measured: String = "not measured"
  var evidence: String
  /// What the failed commands printed.
  var output = ""
}

extension VerdictRow {
  init(_ result: DrillReport.Result) {
    self.init(
      expected: result.expectation.text, meaning: result.expectation.meaning, isHeld: result.isHeld,
      measured: result.measured, evidence: result.evidence)
  }
}

/// The part that all reports of drills begin with: verdict, expectations and faults.
struct VerdictSheet: Sendable {
  var drill: Drill
  var topology: String?
  var verdict: DrillReport.Verdict
  var gaps: [String]
  var rows: [VerdictRow]
  var bands: [FaultBand]

  var invalidity: String? { gaps.isEmpty ? nil : gaps.joined(separator: "; ") }
  var missedUnderFaults: [String] { bands.isEmpty ? [] : rows.filter { $0.isHeld == false }.map(\.expected) }

  /// A check for each expectation, and one for the proof. So all pass only if the drill held.
  func checks(seconds: Double) -> CheckSuite {
    let expected = rows.map { row in
      CheckSuite.Check(
        name: row.expected, outcome: row.isHeld.map { $0 ? .passed : .failed } ?? .unchecked,
        detail: "\(row.measured): \(row.evidence)", output: row.output)
    }
    let proof = CheckSuite.Check(
      name: "the drill is valid", outcome: gaps.isEmpty ? .passed : .unchecked,
      detail: invalidity ?? "no part of the proof is missing",
      output: bands.map { "\($0.text): \($0.gap ?? $0.use ?? "seen in the cluster")\n" }.joined())
    return CheckSuite(
      name: "drill \(drill.source)", verdict: verdict.rawValue, seconds: seconds, checks: expected + [proof])
  }

  func writeMembers(to writer: inout JSONWriter) {
    writer.member("drill", drill.source)
    writer.member("title", drill.title)
    writer.key("topology")
    if let topology { writer.string(topology) } else { writer.null() }
    writer.member("verdict", verdict.rawValue)
    if let invalidity { writer.member("invalid", invalidity) }
    writer.array("gaps", gaps) { $0.string($1) }
    writer.array("expectations", rows) { writer, row in
      writer.beginObject()
      writer.member("expected", row.expected)
      if let isHeld = row.isHeld { writer.member("held", isHeld) }
      writer.member("measured", row.measured)
      writer.member("evidence", row.evidence)
      if !row.output.isEmpty { writer.member("output", row.output) }
      writer.endObject()
    }
    writer.array("faults", bands) { writer, band in
      writer.beginObject()
      writer.member("fault", band.text)
      writer.member("fromSeconds", band.fromSeconds)
      if let end = band.toSeconds { writer.member("toSeconds", end) }
      writer.member("proven", band.gap == nil)
      if let gap = band.gap { writer.member("gap", gap) }
      if let seconds = band.recoverySeconds { writer.member("recoverySeconds", seconds) }
      if let use = band.use { writer.member("use", use) }
      writer.endObject()
    }
  }

  func text(isColoured: Bool) -> String {
    var text = "\(shown(verdict, isColoured))  \(drill.title) (\(drill.source))\n"
    for gap in gaps {
      let label: String = verdict == .missed ? "warning: " : gap.contains("proves nothing") ? "" : "proves nothing: "
      text += "  \(label)\(gap)\n"
    }
    var table = TextTable(["", "expected", "measured", "evidence"], words: [0, 1, 2, 3])
    for row in rows {
      table.add([
        mark(row.isHeld), row.expected, row.measured,
        row.evidence.split(separator: "\n").first.map(String.init) ?? "",
      ])
    }
    return text + table.text
  }

  private func mark(_ isHeld: Bool?) -> String { isHeld.map { $0 ? "held" : "MISSED" } ?? "?" }

  private func shown(_ verdict: DrillReport.Verdict, _ isColoured: Bool) -> String {
    let word = verdict.rawValue.uppercased()
    guard isColoured else { return word }
    return "\u{1B}[\(verdict == .held ? "32" : "31")m\(word)\u{1B}[0m"
  }
}
