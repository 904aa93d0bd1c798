internal import CallAnalysis
internal import Items
internal import Load
internal import ReportKit

/// The verdict of a drill around a command, what the application's calls show, and what they would cost.
///
/// It names the command's program, but no argument: arguments may hold secrets, and reports are passed on.
struct ApplicationDrillReport: DrillOutcome {
  private(set) var sheet: VerdictSheet
  private let evidence: ApplicationEvidence
  private let calls: ApplicationReport
  private let cost: CostEstimate
  private var lanes: InstanceLanes?

  init(_ drill: Drill, _ evidence: ApplicationEvidence, _ calls: ApplicationReport) {
    var (evidence, calls) = (evidence, calls)
    if let instances = InstanceJudge(drill.application, evidence) {
      let judge = LeaseJudge(instances.history)
      lanes = InstanceLanes(instances, judge)
      evidence.runs = instances.runs
      calls.add(instances.findings(by: judge))
    }
    calls = calls.ignoring(drill.application.ignored).accepting(drill.application.accepted).joiningCauses()
    sheet = ApplicationJudge(drill: drill, evidence: evidence, calls: calls).sheet
    self.evidence = evidence
    self.calls = calls
    cost = CostEstimate(
      BilledUnits(reads: calls.readUnits, writes: calls.writeUnits, streamReads: Double(calls.streamReads)),
      seconds: evidence.seconds, prices: drill.prices,
      notes: ["These are the calls of all runs of the command, without copies in other regions."])
  }

  var verdict: DrillReport.Verdict { sheet.verdict }
  var missedUnderFaults: [String] { sheet.missedUnderFaults }
  var cause: DrillCause? { sheet.cause }
  var brief: String { sheet.brief }

  func after(_ attempts: [any DrillOutcome]) -> any DrillOutcome {
    var report = self
    report.sheet.earlierAttempts = attempts
    return report
  }

  var checks: CheckSuite {
    var suite = sheet.checks(seconds: evidence.seconds)
    guard hasFindings else { return suite }
    if let place = suite.checks.lastIndex(where: { $0.name.hasPrefix("findings_max") || $0.name == FindingJudge.noLoss }
    ) {
      suite.checks[place].output = calls.text
    } else {
      let detail = "they count only if the drill expects findings_max"
      suite.checks.append(CheckSuite.Check(name: "findings", outcome: .skipped, detail: detail, output: calls.text))
    }
    return suite
  }

  private var hasFindings: Bool { !(calls.findings + calls.doubts + calls.accepted).isEmpty }
  private var program: String { sheet.drill.application.command.first ?? "" }
  private var unchecked: [String] { sheet.drill.loadExpectations.map(\.kind.rawValue) }

  /// What the verdict leaves out.
  private var remarks: [String] {
    var remarks: [String] = [InstanceJudge(sheet.drill.application, evidence)?.remark].compactMap { $0 }
    if !unchecked.isEmpty {
      remarks.append("This built-in drill expects these only of its own load: \(unchecked.joined(separator: ", ")).")
    }
    if calls.findings.contains(where: { !$0.kind.isLoss && $0.kind != .noProgress }),
      sheet.drill.application.findingsMax == nil
    {
      remarks.append("Only findings of lost data change the verdict, unless the drill expects findings_max.")
    }
    if verdict == .held, calls.mayHideLoss, evidence.afterwards == nil {
      remarks.append("The calls below leave open whether data was lost. Check the data with --afterwards.")
    }
    return remarks
  }

  func summary(isColoured: Bool, showsCostTable: Bool = false) -> String {
    let uses: [String] = sheet.bands.compactMap { band in band.use.map { "\(band.text): \($0)" } }
    let lines = (uses + remarks + (calls.tail.map { ["The slowest calls: \($0.headline)"] } ?? [])).map { "  \($0)\n" }
      .joined()
    let parts = [
      sheet.text(isColoured: isColoured) + lines, lanes?.text, calls.text, cost.text(showsTable: showsCostTable),
    ]
    return parts.compactMap { $0 }.joined(separator: "\n")
  }

  var json: [UInt8] {
    var writer: JSONWriter = JSONWriter(capacity: 16_384)
    writer.beginObject()
    sheet.writeMembers(to: &writer)
    writer.array("unchecked", unchecked) { $0.string($1) }
    writer.member("program", program)
    writer.array("runs", evidence.runs) { writer, run in
      writer.beginObject()
      writer.member("fromSeconds", run.fromSeconds)
      writer.member("toSeconds", run.toSeconds)
      if let failure: String = run.failure { writer.member("failure", failure) }
      if run.wasKilled { writer.member("killed", true) }
      if run.isExcused { writer.member("struck", true) }
      if let instance = run.instance { writer.member("instance", instance) }
      writer.endObject()
    }
    lanes?.writeMembers(to: &writer)
    writer.key("application")
    writer.value(calls.json)
    writer.key("tail")
    writer.value(calls.tail?.json ?? .null)
    writer.key("cost")
    writer.rawValue(cost.json)
    writer.endObject()
    return writer.bytes
  }

  var html: String {
    let notes: [String] = remarks.map { "<p class=\"run\">\(HTMLText.escaped($0))</p>\n" }
    let place: String = sheet.topology.map { "topology \($0), " } ?? ""
    return sheet.page(
      about: "\(place)around \(program)", above: notes.joined() + (lanes?.html ?? "") + (hasFindings ? calls.html : ""),
      below: [charts, calls.tail?.html ?? "", hasFindings ? "" : calls.html, cost.html])
  }

  private var charts: String {
    guard !calls.seconds.isEmpty else { return "" }
    let bands = sheet.chartBands(until: evidence.seconds) + (calls.tail?.bands(inSeconds: evidence.seconds) ?? [])
    let counts: [(name: String, values: [Double])] = [
      ("calls", series { Double($0.calls) }), ("failed", series { Double($0.failed) }),
    ]
    return SecondsChart.html(
      title: "Calls", caption: "By the second in which they began, retries included.", series: counts, bands: bands)
      + SecondsChart.html(
        title: "Slowest call", caption: "Milliseconds, by the second in which it began.",
        series: [("max", series(\.maxMs))],
        bands: bands)
  }

  private func series(_ value: (ApplicationSecond) -> Double) -> [Double] {
    var values: [Double] = [Double](repeating: 0, count: Int(evidence.seconds) + 1)
    for second in calls.seconds where values.indices.contains(second.second) { values[second.second] = value(second) }
    return values
  }
}
