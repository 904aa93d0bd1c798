internal import Bytes
internal import CallAnalysis
internal import Drills
package import Items
internal import OS
package import ReportKit

/// The raw values are in reports.
enum CaseResult: String, Sendable {
  case held, found, doubt, accepted
  /// The command did not make the call this time, or the failure could not change it.
  case notReached = "not reached"
  case notTried = "not tried"
  /// The command did not end in time, the case could not happen, or no run without failures shows what its data should be.
  case notJudged = "not judged"

  var wasTried: Bool { self != .notReached && self != .notTried }
}

/// What an exploration tried and found.
package struct ExploreReport: Sendable {
  struct Case {
    var failures: FailureCase
    var result = CaseResult.notTried
    var hasTimedOut = false
    var unmet: UnmetCase?
  }

  /// Similar calls.
  struct Group {
    var calls: [CallName]
    var tables: [String]
    /// In one run of the command.
    var count: Int
    var work = WorkChoice()
  }

  let plan: ExplorePlan
  var cases: [Case] = []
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
  /// Work seemed blocked, and got only a short wait.
  private var hasWaitedTooLittle = false

  init(plan: ExplorePlan) { self.plan = plan }

  package var hasHeld: Bool { verdict == "held" }

  var verdict: String { !proven.isEmpty ? "missed" : invalidity == nil ? "held" : "invalid" }
  var proven: [ExploreFinding] { findings.filter(\.counts) }
  var doubts: [ExploreFinding] { findings.filter { !$0.isProven && $0.reason == nil } }
  var accepted: [ExploreFinding] { findings.filter { $0.reason != nil } }

  var untriedSingles: Int { cases.count { $0.result == .notTried && $0.failures.steps.count == 1 } }
  private var untriedPairs: Int { cases.count { $0.result == .notTried } - untriedSingles + omittedPairs }
  private var hasStoppedEarly: Bool { obstacle != nil || plan.stopsAtFirst && !proven.isEmpty }

  /// Nil unless the budget was too small for the single failures.
  var shortfall: String? {
    guard untriedSingles > 0, !hasStoppedEarly else { return nil }
    return "--budget left \(untriedSingles) of \(ApplicationReport.counted(cases.count, "single failure")) untried"
  }

  /// The first single failure that ran out of time or could not happen. A slow machine can cause both.
  private var missedSingle: String? {
    let missed = cases.first {
      $0.result == .notJudged && $0.failures.steps.count == 1 && ($0.hasTimedOut || $0.unmet != nil)
    }
    return missed.map { "at \($0.failures) \($0.unmet?.rawValue ?? "the command did not end in time")" }
  }

  var invalidity: String? {
    if hasStoppedEarly { return obstacle }
    if !unmocked.isEmpty { return Mocks.advice(for: unmocked) }
    // Only other cases may need the mock.
    if plan.replay == nil, let advice = plan.mocks.bypassAdvice(called: calledMocks) { return advice }
    let unjudged = cases.filter { $0.result == .notJudged }
    let isNoneJudged = unjudged.count == cases.count(where: \.result.wasTried)
    if let first = unjudged.first(where: \.hasTimedOut), plan.afterwards != nil || plan.startsOnce || isNoneJudged {
      return "the command did not end in time at \(first.failures), so its data could not be checked"
    }
    if let first = unjudged.first(where: { $0.unmet == .handlerStopped }) {
      return "at \(first.failures) \(UnmetCase.handlerStopped.rawValue)"
    }
    guard isNoneJudged else { return plan.requiresAll ? shortfall ?? missedSingle : nil }
    if let reason = unjudgedReasons.first { return reason }
    if let replay = plan.replay {
      return replay.steps.isEmpty ? nil : "the command did not reach the failures of this case"
    }
    return untriedSingles > 0 ? "--budget was spent before the first case" : "no chosen failure fits the calls"
  }

  /// Each with the first case that it applies to.
  private var unjudgedReasons: [String] {
    var seen: Set<String> = []
    return cases.filter { $0.result == .notJudged && !$0.hasTimedOut }.compactMap { unjudged in
      let uncompared =
        unjudged.failures.closesShard
        ? "the command left the new shard to a restart, which did its other work anew; check such data with --afterwards"
        : plan.startsOnce
          ? "the test ended with an error, and left its work unfinished" : "the result could not be compared"
      let reason = unjudged.unmet?.rawValue ?? uncompared
      return seen.insert(reason).inserted ? "at \(unjudged.failures) \(reason)" : nil
    }
  }

  /// What the verdict leaves out.
  var notes: [String] {
    var notes = limits + unjudgedReasons.filter { $0 != invalidity }.map { "Not judged: \($0)." }
    if hasWaitedTooLittle {
      let cause = ShiftedClock.isInstalled ? "the command does not obey libfaketime" : "libfaketime is not installed"
      notes.append(
        "Blocked work got only \(Int(plan.lease.waitSeconds)) s, because \(cause). --lease TIME waits for a longer lease."
      )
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
    let omitted = FailureKind.allCases.filter { !plan.kinds.contains($0) }.map(\.rawValue)
    // The pytest plugin chooses the failures of a test's restarts.
    let isUsersChoice = plan.worker == nil || plan.startsOnce
    if isUsersChoice, !omitted.isEmpty { notes.append("Left out by --failures: \(omitted.joined(separator: ", ")).") }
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
    runs += run.processes.count
    unmocked.formUnion(run.unmocked)
    ownSeconds.append(run.ownSeconds)
    if let last = run.processes.last, last.secondsPassed > 0, !last.hasWaitedOutLease { hasWaitedTooLittle = true }
  }

  mutating func describe(_ baselines: [Baseline], notes: [String]) {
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
      "groups": .array(calls), "leftOut": .array(leftOut), "complete": .bool(obstacle == nil && untriedSingles == 0),
      "untried": .members([
        "singles": .integer(untriedSingles), "similar": .integer(omittedSimilar), "pairs": .integer(untriedPairs),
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
      "kind": .text(finding.kind.rawValue), "table": .text(finding.table), "operation": .text(finding.operation),
      "detail": .text(finding.detail), "case": .text("\(finding.failures)"), "replay": .text(replay(finding)),
      "history": finding.history?.json ?? .null, "keys": .array(finding.keys.map { .text($0) }),
      "advice": .text(finding.advice), "link": .text(finding.kind.link), "output": .text(finding.output),
      "reason": .text(finding.reason), "attributes": .array(attributes), "expression": .text(finding.expression),
      "source": .text(finding.source), "values": .array(values), "call": .text(finding.fingerprint),
      "accept": .text(finding.acceptEntry),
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
      let outcome: CheckSuite.Outcome = plan.requiresAll ? .unchecked : .skipped
      checks.append(CheckSuite.Check(name: "every single failure was tried", outcome: outcome, detail: shortfall))
    }
    return CheckSuite(
      name: (["explore"] + plan.command).joined(separator: " "), verdict: verdict, seconds: seconds, checks: checks)
  }
}
