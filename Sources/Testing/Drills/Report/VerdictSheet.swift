internal import Items
internal import Load
package import ReportKit

/// The report of a drill, with its own load or around a command.
package protocol DrillOutcome: Sendable {
  var verdict: DrillReport.Verdict { get }
  /// Nil if the drill held.
  var cause: DrillCause? { get }
  /// One line: the cause, what went wrong, and the machine.
  var brief: String { get }
  var json: [UInt8] { get }
  var html: String { get }
  func summary(isColoured: Bool, showsCostTable: Bool) -> String
  var checks: CheckSuite { get }
  /// The expectations that were missed, unless a busy machine explains that. Empty if no fault had begun.
  var missedUnderFaults: [String] { get }
  /// The same report, which also shows these earlier attempts.
  func after(_ attempts: [any DrillOutcome]) -> any DrillOutcome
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
  /// It counts only if the expectation was missed.
  var miss = Miss.failure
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
  var machine = MachineNoise()
  /// The gaps that only say that something was late.
  var lateGaps: [String: Overrun] = [:]
  /// Whether or not an expectation asked for it.
  var sawWrongData = false
  var earlierAttempts: [any DrillOutcome] = []

  var invalidity: String? { gaps.isEmpty ? nil : gaps.joined(separator: "; ") }
  var missedUnderFaults: [String] {
    bands.isEmpty ? [] : rows.filter { $0.isHeld == false && causeOfMiss($0) != .busy }.map(\.expected)
  }

  /// The gravest of all causes. An expectation that was not measured is a gap, so its run is never just busy.
  var cause: DrillCause? {
    guard verdict != .held else { return nil }
    let causes: [DrillCause?] = rows.map(causeOfMiss) + [causeOfGaps]
    return sawWrongData ? .safety : DrillCause.allCases.first { causes.contains($0) }
  }

  func causeOfMiss(_ row: VerdictRow) -> DrillCause? { row.isHeld == false ? row.miss.cause(on: machine) : nil }

  private var causeOfGaps: DrillCause? {
    guard !gaps.isEmpty else { return nil }
    return gaps.allSatisfy { lateGaps[$0].map(machine.explains) == true } ? .busy : .unproven
  }

  private var firstFaultSeconds: Double { bands.map(\.fromSeconds).min() ?? .infinity }
  private var machineBefore: MachineSummary? {
    MachineSummary(machine.samples.filter { $0.toSeconds <= firstFaultSeconds })
  }
  private var machineDuring: MachineSummary? {
    MachineSummary(machine.samples.filter { $0.toSeconds > firstFaultSeconds })
  }

  /// How the drill ran, a line each.
  var conditions: [String] {
    var lines: [String] = []
    if let before = machineBefore { lines.append("machine before any fault: \(before.text)") }
    if let during = machineDuring { lines.append("machine from the first fault on: \(during.text)") }
    if drill.isLikeAmazon { lines.append("the cluster ran with --like-amazon, so some calls were slow on purpose") }
    if drill.slowCallAllowanceMs > 0 {
      lines.append("limits on single waits were raised by \(drill.slowCallAllowanceMs) ms, the time of a slow call")
    }
    if drill.timeFactor != 1 {
      lines.append("time limits were multiplied by \(Decimals.shortest(drill.timeFactor, 3))")
    }
    return lines
  }

  var attemptLines: [String] { earlierAttempts.enumerated().map { "attempt \($0 + 1) was repeated: \($1.brief)" } }

  var brief: String {
    let misses: [String] = rows.filter { $0.isHeld == false }.map { "\($0.expected), measured \($0.measured)" }
    let parts: [[String]] = [[cause?.text ?? verdict.rawValue], misses, gaps, conditions]
    return parts.flatMap { $0 }.joined(separator: "; ")
  }

  /// A check for each expectation, and one for the proof. So all pass only if the drill held.
  func checks(seconds: Double) -> CheckSuite {
    let expected = rows.map { row -> CheckSuite.Check in
      let cause: DrillCause? = row.isHeld == nil ? .unproven : causeOfMiss(row)
      let label: String = causeOfMiss(row).map { " (\($0.text))" } ?? ""
      return CheckSuite.Check(
        name: row.expected, outcome: row.isHeld.map { $0 ? .passed : .failed } ?? .unchecked,
        detail: "\(row.measured): \(row.evidence)\(label)", output: row.output, cause: cause?.rawValue)
    }
    let faults: [String] = bands.map { "\($0.text): \($0.gap ?? $0.use ?? "seen in the cluster")" }
    let proof = CheckSuite.Check(
      name: "the drill is valid", outcome: gaps.isEmpty ? .passed : .unchecked,
      detail: invalidity ?? "no part of the proof is missing",
      output: (faults + conditions).map { "\($0)\n" }.joined(), cause: causeOfGaps?.rawValue)
    let attempts = earlierAttempts.enumerated().map {
      CheckSuite.Check(name: "attempt \($0 + 1)", outcome: .skipped, detail: $1.brief)
    }
    var suite = CheckSuite(
      name: "drill \(drill.source)", verdict: verdict.rawValue, seconds: seconds, checks: expected + [proof] + attempts)
    suite.cause = cause?.rawValue
    return suite
  }

  func writeMembers(to writer: inout JSONWriter) {
    writer.member("drill", drill.source)
    writer.member("title", drill.title)
    writer.key("topology")
    if let topology { writer.string(topology) } else { writer.null() }
    writer.member("verdict", verdict.rawValue)
    if let cause { writer.member("cause", cause.rawValue) }
    if let invalidity { writer.member("invalid", invalidity) }
    writer.array("gaps", gaps) { $0.string($1) }
    writer.array("expectations", rows) { writer, row in
      writer.beginObject()
      writer.member("expected", row.expected)
      if let isHeld = row.isHeld { writer.member("held", isHeld) }
      if let cause = causeOfMiss(row) { writer.member("cause", cause.rawValue) }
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
    writer.key("machine")
    writer.beginObject()
    machineBefore?.write(as: "before", to: &writer)
    machineDuring?.write(as: "during", to: &writer)
    writer.endObject()
    writer.member("timeFactor", drill.timeFactor)
    writer.member("likeAmazon", drill.isLikeAmazon)
    writer.array("earlierAttempts", earlierAttempts) { $0.rawValue($1.json) }
  }

  func text(isColoured: Bool) -> String {
    let reason: String = cause.map { ": \($0.text)" } ?? ""
    var text = "\(shown(verdict, isColoured))  \(drill.title) (\(drill.source))\(reason)\n"
    for gap in gaps {
      let label: String = verdict == .missed ? "warning: " : gap.contains("proves nothing") ? "" : "proves nothing: "
      text += "  \(label)\(gap)\n"
    }
    var table = TextTable(["", "expected", "measured", "evidence"], words: [0, 1, 2, 3])
    for row in rows {
      let label: String = causeOfMiss(row).map { " (\($0.rawValue))" } ?? ""
      table.add([
        mark(row.isHeld), row.expected, row.measured + label,
        row.evidence.split(separator: "\n").first.map(String.init) ?? "",
      ])
    }
    text += table.text
    for line in conditions + attemptLines { text += "  \(line)\n" }
    if cause == .busy { text += "  Use a quieter machine, repeat with --busy-retries, or loosen with --time-factor.\n" }
    return text
  }

  private func mark(_ isHeld: Bool?) -> String { isHeld.map { $0 ? "held" : "MISSED" } ?? "?" }

  private func shown(_ verdict: DrillReport.Verdict, _ isColoured: Bool) -> String {
    let word = verdict.rawValue.uppercased()
    guard isColoured else { return word }
    return "\u{1B}[\(verdict == .held ? "32" : "31")m\(word)\u{1B}[0m"
  }
}
