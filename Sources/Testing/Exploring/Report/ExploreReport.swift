internal import Bytes
internal import CallAnalysis
internal import Drills
package import Items
internal import OS
package import ReportKit

/// What an exploration tried and found.
package struct ExploreReport: Sendable {
  /// Similar calls.
  struct Group {
    var calls: [CallName]
    var tables: [String]
    /// In one run of the command.
    var count: Int
    var work = WorkChoice()
  }

  let plan: ExplorePlan
  var cases: [ListedCase] = []
  var omittedPairs = 0
  /// Single failures that are no case, because a similar call gets them.
  var omittedSimilar = 0
  /// Why it ended early.
  var obstacle: String?
  /// What the command printed then, or in a replay without a finding.
  var obstacleOutput = ""
  var calledMocks: Set<String> = []
  var runs = 0
  var seconds = 0.0
  /// Of each case, without the time of the user's commands.
  private var ownSeconds: [Double] = []
  private(set) var findings: [ExploreFinding] = []
  private(set) var groups: [Group] = []
  private var limits: [String] = []
  private var unmocked: Set<String> = []
  private var leftOut: [JSONValue] = []

  init(plan: ExplorePlan) { self.plan = plan }

  package var hasHeld: Bool { verdict == "held" }

  var verdict: String { !proven.isEmpty ? "missed" : invalidity == nil ? "held" : "invalid" }
  /// The worst come first.
  var proven: [ExploreFinding] { findings.filter(\.counts).sorted { $0.severity < $1.severity } }
  var doubts: [ExploreFinding] { findings.filter { !$0.isProven && $0.reason == nil } }
  var accepted: [ExploreFinding] { findings.filter { $0.reason != nil } }

  var untriedSingles: Int { cases.count { $0.result == .notTried && $0.isSingle } }
  private var untriedPairs: Int { cases.count { $0.result == .notTried } - untriedSingles + omittedPairs }
  private var hasStoppedEarly: Bool { obstacle != nil || plan.stopsAtFirst && !proven.isEmpty }

  /// Nil unless the budget was too small for the single failures.
  var shortfall: String? {
    guard untriedSingles > 0, !hasStoppedEarly else { return nil }
    return "--budget left \(untriedSingles) of \(ApplicationReport.counted(cases.count, "single failure")) untried"
  }

  private var gaps: CaseGaps { CaseGaps(cases: cases, plan: plan) }

  /// Every single failure has run, and has shown something.
  private var isComplete: Bool { obstacle == nil && untriedSingles == 0 && gaps.areAllSinglesShown }

  /// The failures that the user has switched off. The pytest plugin chooses those of a test's restarts itself.
  var omittedKinds: [FailureKind] {
    let isUsersChoice = plan.replay == nil && plan.worker == nil
    return isUsersChoice ? FailureKind.allCases.filter { !plan.kinds.contains($0) } : []
  }

  var invalidity: String? {
    if hasStoppedEarly { return obstacle }
    if !unmocked.isEmpty { return Mocks.advice(for: unmocked) }
    // Only other cases may need the mock.
    if plan.replay == nil, let advice = plan.mocks.bypassAdvice(called: calledMocks) { return advice }
    if let reason = gaps.invalidity ?? shortfall { return reason }
    guard !cases.contains(where: \.result.wasJudged) else { return nil }
    if let reason = gaps.reasons.first { return reason }
    guard let replay = plan.replay else { return "no chosen failure fits the calls" }
    return replay.steps.isEmpty ? nil : "the failures of this case could not change their calls"
  }

  /// What the verdict leaves out.
  var notes: [String] {
    let shown = proven.isEmpty ? invalidity ?? "" : ""
    var notes = limits + gaps.reasons.filter { !shown.hasSuffix($0) }.map { "Not judged: \($0)." }
    if cases.contains(where: \.hasWaitedTooLittle) {
      let cause = ShiftedClock.isInstalled ? "the command does not obey libfaketime" : "libfaketime is not installed"
      notes.append("Blocked work got only a short wait, because \(cause). --lease TIME waits for a longer lease.")
    }
    if untriedSingles + untriedPairs > 0 {
      let singles = "\(ApplicationReport.counted(untriedSingles, "single failure")) and all pairs"
      let left = untriedSingles > 0 ? singles : ApplicationReport.counted(untriedPairs, "pair")
      let advice =
        plan.budget == nil ? " With --budget, pairs go on until it is spent." : " A larger --budget tries more."
      notes.append("Not tried: \(left).\(hasStoppedEarly ? "" : advice)")
    } else if !plan.triesPairs {
      notes.append("Pairs of failures were not tried.")
    }
    if !omittedKinds.isEmpty { notes.append("Switched off: \(omittedKinds.map(\.rawValue).joined(separator: ", ")).") }
    if omittedSimilar > 0 { notes.append("--require-all tries each failure at all similar calls.") }
    return notes
  }

  func knows(_ finding: ExploreFinding) -> Bool {
    findings.contains {
      let isAlike = $0.detail == finding.detail || $0.kind == finding.kind && $0.operation == finding.operation
      let isSameDoubt = !finding.isProven && $0.reason == nil && $0.table == finding.table && isAlike
      return isSameDoubt || $0.identity == finding.identity && ($0.counts || !finding.counts)
    }
  }

  /// Keeps the first case of each mistake, unless a later one proves it.
  mutating func add(_ finding: ExploreFinding) {
    guard !knows(finding) else { return }
    findings.removeAll { $0.identity == finding.identity && $0.reason == nil }
    findings.append(finding)
  }

  mutating func count(_ run: RunRecord) {
    runs += run.continued.processes.count
    unmocked.formUnion(run.unmocked)
    ownSeconds.append(run.ownSeconds)
  }

  /// A value can be equal in the first runs without failures, and differ in a later one. It then proves nothing.
  private mutating func doubtVaryingValues(_ baselines: [Baseline]) {
    for (place, finding) in findings.enumerated() where finding.counts && !finding.chanceValues.isEmpty {
      let baseline = baselines.first { $0.record.failures.work == finding.failures.work }
      guard baseline?.unsteady.isSuperset(of: finding.chanceValues) == true else { continue }
      findings[place].doubt(because: "That value also differs between runs without failures.")
      for listed in cases.indices where cases[listed].findings.remove(finding.identity) != nil {
        guard cases[listed].findings.isEmpty else { continue }
        cases[listed].result = cases[listed].unmet == nil ? .doubt : .notJudged
      }
    }
  }

  mutating func describe(_ baselines: [Baseline], notes: [String]) {
    doubtVaryingValues(baselines)
    groups = baselines.flatMap { Self.groups(in: $0.record) }
    let own = baselines.filter { !$0.record.failures.work.isMixed }
    let each = own.map(\.notes)
    let ofWork = zip(own.map(\.record.failures.work), each).flatMap { work, notes in
      notes.map { note -> String in
        (each.allSatisfy { $0.contains(note) } ? "" : "\(FailureCase(work: work)): ") + note
      }
    }
    for note in notes + ofWork + EffectJudge.notes(own, plan.mocks) where !limits.contains(note) {
      limits.append(note)
    }
    for entry in own.flatMap({ $0.leftOut.json.elements ?? [] }) where !leftOut.contains(entry) {
      leftOut.append(entry)
    }
  }

  private static func groups(in run: RunRecord) -> [Group] {
    let calls = run.attempts.filter { $0.kind != .control }
    return Dictionary(grouping: calls.indices) { calls[$0].group }.values.sorted { $0[0] < $1[0] }.map { places in
      Group(
        calls: places.map { calls[$0].call }, tables: calls[places[0]].tables,
        count: places.count { calls[$0].process == 0 }, work: run.failures.work)
    }
  }

  /// The first is the finding's own.
  func cases(showing finding: ExploreFinding) -> [FailureCase] {
    let others = cases.filter { $0.findings.contains(finding.identity) && $0.failures != finding.failures }
    return [finding.failures] + others.map(\.failures)
  }

  func replay(_ finding: ExploreFinding) -> String {
    if plan.worker != nil {
      return (plan.command + ["--gantry-replay=\(finding.failures)"]).map(ShellWord.quoted).joined(separator: " ")
    }
    let words = ["gantry", "explore", "--replay", "\(finding.failures)"] + plan.replayOptions + ["--"] + plan.command
    return words.map(ShellWord.quoted).joined(separator: " ")
  }

  package var json: JSONValue {
    let own = ownSeconds.sorted().map { ($0 * 10_000).rounded() / 10 }
    let calls = groups.map { group in
      JSONValue.members([
        "operation": .text(group.calls[0].operation), "tables": .array(group.tables.map { .text($0) }),
        "calls": .array(group.calls.prefix(group.count).map { .text("\($0)") }),
      ])
    }
    return .members([
      "verdict": .text(verdict), "invalid": .text(invalidity), "output": .text(obstacleOutput),
      "findings": .array(proven.map(json)), "doubts": .array(doubts.map(json)), "accepted": .array(accepted.map(json)),
      "groups": .array(calls), "leftOut": .array(leftOut), "complete": .bool(isComplete),
      "untried": .members([
        "singles": .integer(untriedSingles), "similar": .integer(omittedSimilar), "pairs": .integer(untriedPairs),
        "kinds": .array(omittedKinds.map { .text($0.rawValue) }),
      ]),
      "cases": .array(cases.map { .members(["case": .text("\($0.failures)"), "result": .text($0.result.rawValue)]) }),
      "notes": .array(notes.map { .text($0) }), "runs": .integer(runs),
      "seconds": .decimal((seconds * 10).rounded() / 10),
      "ownMsMedian": .decimal(own.dropFirst(own.count / 2).first), "ownMsMax": .decimal(own.last),
    ])
  }

  private func json(_ finding: ExploreFinding) -> JSONValue {
    let values = finding.values.map {
      JSONValue.members(["name": .text($0.name), "expected": .text($0.expected), "found": .text($0.found)])
    }
    let attributes = finding.attributes.map { JSONValue.text($0) }
    return .members([
      "kind": .text(finding.kind.rawValue), "title": .text(finding.text.title), "table": .text(finding.table),
      "operation": .text(finding.operation),
      "detail": .text(finding.detail), "case": .text("\(finding.failures)"), "replay": .text(replay(finding)),
      "history": finding.history?.json ?? .null, "keys": .array(finding.keys.map { .text($0) }),
      "advice": .text(finding.text.advice), "link": .text(finding.kind.link), "output": .text(finding.output),
      "reason": .text(finding.reason), "attributes": .array(attributes), "expression": .text(finding.expression),
      "source": .text(finding.source), "values": .array(values), "call": .text(finding.fingerprint),
      "accept": .text(finding.acceptEntry), "cases": .array(cases(showing: finding).map { .text("\($0)") }),
    ])
  }

  /// For a CI system: a check for each finding, and one for all cases that held.
  package var suite: CheckSuite {
    let page = ExplorePage(self)
    var checks = (proven + doubts + accepted).map {
      CheckSuite.Check(
        name: "\($0.kind.rawValue) at \($0.failures)", outcome: $0.counts ? .failed : .skipped,
        detail: page.sentences($0).joined(separator: " "), output: page.text($0) + $0.output)
    }
    checks.append(
      CheckSuite.Check(
        name: "failures were tried", outcome: invalidity == nil || !proven.isEmpty ? .passed : .unchecked,
        detail: ([page.headline] + notes).joined(separator: " "), output: obstacleOutput))
    if let shortfall {
      checks.append(CheckSuite.Check(name: "every single failure was tried", outcome: .unchecked, detail: shortfall))
    }
    return CheckSuite(
      name: (["explore"] + plan.command).joined(separator: " "), verdict: verdict, seconds: seconds, checks: checks)
  }
}
