internal import Bytes
internal import CallAnalysis
package import Items
package import Load
internal import OS

/// The raw values are in reports.
enum CaseResult: String, Sendable {
  case held, found, doubt, accepted
  /// The command did not make the call this time, or the failure could not change it.
  case notReached = "not reached"
  case notTried = "not tried"
  /// The command did not end in time, or no run without failures shows what its data should be.
  case notJudged = "not judged"

  var wasTried: Bool { self != .notReached && self != .notTried }
}

/// What an exploration tried and found.
package struct ExploreReport: Sendable {
  struct Case {
    var failures: FailureCase
    var result = CaseResult.notTried
    var hasTimedOut = false
  }

  /// Similar calls.
  struct Group {
    var calls: [CallName]
    var tables: [String]
    /// In one run of the command.
    var count: Int
  }

  let plan: ExplorePlan
  var cases: [Case] = []
  var omittedPairs = 0
  /// Why it ended early.
  var obstacle: String?
  var obstacleOutput = ""
  var runs = 0
  var seconds = 0.0
  /// Of each case, without the time of the user's commands.
  var ownSeconds: [Double] = []
  private(set) var findings: [ExploreFinding] = []
  private(set) var groups: [Group] = []
  private var limits: [String] = []

  init(plan: ExplorePlan) { self.plan = plan }

  package var hasHeld: Bool { verdict == "held" }

  var verdict: String { !proven.isEmpty ? "missed" : invalidity == nil ? "held" : "invalid" }
  var proven: [ExploreFinding] { findings.filter(\.counts) }
  var doubts: [ExploreFinding] { findings.filter { !$0.isProven && $0.reason == nil } }
  var accepted: [ExploreFinding] { findings.filter { $0.reason != nil } }

  var invalidity: String? {
    let unjudged = cases.filter { $0.result == .notJudged }
    let isNoneJudged = unjudged.count == cases.count(where: \.result.wasTried)
    if obstacle == nil, let first = unjudged.first(where: \.hasTimedOut), plan.afterwards != nil || isNoneJudged {
      return "the command did not end in time at \(first.failures), so its data could not be checked"
    }
    if obstacle == nil, isNoneJudged, let uncompared { return uncompared }
    if obstacle != nil || cases.contains(where: \.result.wasTried) || plan.replay?.steps.isEmpty == true {
      return obstacle
    }
    if plan.replay != nil { return "the command did not reach the failures of this case" }
    return cases.first?.result == .notTried
      ? "--budget was spent before the first case" : "no chosen failure fits the calls"
  }

  private var uncompared: String? {
    cases.first { $0.result == .notJudged && !$0.hasTimedOut }.map {
      "at \($0.failures) the command left the new shard to a restart, which did its other work anew; "
        + "check such data with --afterwards"
    }
  }

  /// What the verdict leaves out.
  var notes: [String] {
    let left = cases.filter { $0.result == .notTried }
    let singles = left.count { $0.failures.steps.count == 1 }
    var notes = limits
    if let uncompared, uncompared != invalidity { notes.append("Not judged: \(uncompared).") }
    if left.count + omittedPairs > 0 {
      let pairs = singles > 0 ? "all pairs" : ApplicationReport.counted(left.count + omittedPairs, "pair")
      let advice = obstacle != nil || plan.stopsAtFirst && !proven.isEmpty ? "" : " A larger --budget tries more."
      notes.append("Not tried: \(ApplicationReport.counted(singles, "single failure")) and \(pairs).\(advice)")
    } else if !plan.triesPairs {
      notes.append("Pairs of failures were not tried.")
    }
    let omitted = FailureKind.allCases.filter { !plan.kinds.contains($0) }.map(\.rawValue)
    if !omitted.isEmpty { notes.append("Left out by --failures: \(omitted.joined(separator: ", ")).") }
    if groups.contains(where: { $0.count > 3 }) {
      notes.append("Of similar calls, only the first two and the last fail.")
    }
    return notes
  }

  func knows(_ finding: ExploreFinding) -> Bool {
    findings.contains {
      let isSameDoubt = !finding.isProven && ($0.table, $0.detail) == (finding.table, finding.detail)
      return isSameDoubt || $0.identity == finding.identity && ($0.counts || !finding.counts)
    }
  }

  /// Keeps the first case of each mistake, unless a later one proves it.
  mutating func add(_ finding: ExploreFinding) {
    guard !knows(finding) else { return }
    findings.removeAll { $0.identity == finding.identity && $0.reason == nil }
    findings.append(finding)
  }

  mutating func describe(_ baseline: Baseline) {
    let calls = baseline.record.attempts.filter { $0.kind != .control }
    groups = Dictionary(grouping: calls.indices) { calls[$0].group }.values.sorted { $0[0] < $1[0] }.map { places in
      Group(
        calls: places.map { calls[$0].call }, tables: calls[places[0]].tables,
        count: places.count { calls[$0].process == 0 })
    }
    limits = []
    let unsteady = Set(
      baseline.unsteady.map { $0.attribute.isEmpty ? "the number of items" : "'\($0.attribute.printable)'" })
    if !unsteady.isEmpty {
      limits.append(
        "Not compared, because they differ without any failure: \(unsteady.sorted().prefix(10).joined(separator: ", ")). "
          + "Seed the command's random numbers, or check the data with --afterwards.")
    }
    if baseline.once.isEmpty { limits.append("The command leaves the items as they were, so few mistakes can show.") }
    if !baseline.record.hasSucceeded {
      limits.append("The command fails if it runs a second time, so restarts and second copies show less.")
    } else if !baseline.isIdempotent {
      limits.append("Each start of the command does its work anew, so a restart that repeats it all is no finding.")
    }
    if baseline.record.checks.dropFirst().map(\.end.isSuccess) == [true, false] {
      limits.append(
        "'afterwards' fails if the command runs twice, so it does not count for restarts and second copies.")
    }
  }

  func replay(_ finding: ExploreFinding) -> String {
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
      "groups": .array(calls),
      "cases": .array(cases.map { .members(["case": .text("\($0.failures)"), "result": .text($0.result.rawValue)]) }),
      "notes": .array(notes.map { .text($0) }), "runs": .integer(runs),
      "seconds": .decimal((seconds * 10).rounded() / 10),
      "ownMsMedian": .decimal(own.dropFirst(own.count / 2).first), "ownMsMax": .decimal(own.last),
    ])
  }

  private func json(_ finding: ExploreFinding) -> JSONValue {
    .members([
      "kind": .text(finding.kind.rawValue), "table": .text(finding.table), "operation": .text(finding.operation),
      "detail": .text(finding.detail), "case": .text("\(finding.failures)"), "replay": .text(replay(finding)),
      "history": finding.history?.json ?? .null, "keys": .array(finding.keys.map { .text($0) }),
      "advice": .text(finding.kind.advice), "link": .text(finding.kind.link), "output": .text(finding.output),
      "reason": .text(finding.reason),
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
    return CheckSuite(
      name: (["explore"] + plan.command).joined(separator: " "), verdict: verdict, seconds: seconds, checks: checks)
  }
}
