internal import CallAnalysis
internal import Environment
internal import Items
internal import Load
internal import OS
internal import ReportKit

/// Decides what a drill around a command has shown, by the rule of ``Ruling``. Pure.
struct ApplicationJudge {
  let drill: Drill
  let evidence: ApplicationEvidence
  let calls: ApplicationReport

  var sheet: VerdictSheet {
    let bands: [FaultBand] = evidence.faults.map { FaultMeeting.band(of: $0, calls.sightings, end: evidence.seconds) }
    var sheet: VerdictSheet = VerdictSheet(
      drill: drill, topology: evidence.topology, verdict: .invalid, gaps: [], rows: rows, bands: bands,
      machine: evidence.machine, lateGaps: Ruling.overruns(of: evidence.faults, loadEnd: evidence.seconds),
      sawWrongData: evidence.convergence?.sawDifference == true)
    guard !evidence.isInterrupted else {
      sheet.gaps = ["interrupted after \(Self.shown(evidence.seconds))"]
      sheet.rows = sheet.rows.map {
        VerdictRow(
          expected: $0.expected, meaning: $0.meaning, measured: "not judged", evidence: "the drill was interrupted")
      }
      return sheet
    }
    sheet.gaps = evidence.obstacle.map { [$0] } ?? gaps(in: sheet)
    sheet.verdict = sheet.rows.contains { $0.isHeld == false } ? .missed : sheet.gaps.isEmpty ? .held : .invalid
    return sheet
  }

  private var plan: ApplicationPlan { drill.application }
  private var counted: FindingJudge { FindingJudge(plan: plan, calls: calls) }
  private var instances: InstanceJudge? { InstanceJudge(plan, evidence) }
  private var broken: [FaultEvidence] { evidence.faults.filter { !$0.action.isRepair } }

  private func gaps(in sheet: VerdictSheet) -> [String] {
    let idle: [String] = broken.isEmpty && !drill.timeline.isEmpty ? ["nothing was broken"] : []
    let unmeasured: [String] = sheet.rows.filter { $0.isHeld == nil }.map {
      "'\($0.expected)' was not measured: \($0.evidence)"
    }
    let isUnused: Bool = drill.timeline.isEmpty && calls.sightings.allSatisfy { $0.kind == .control }
    if isUnused { return ["every read and write was refused as invalid, or named a missing table"] + unmeasured }
    return idle + sheet.bands.compactMap(\.gap) + evidence.surprises + (instances?.gaps ?? []) + unmeasured
  }

  private var rows: [VerdictRow] {
    let last: [VerdictRow?] = [afterwards, findings, counted.lossRow, instances?.progress, convergence]
    return [command] + traffic + evidence.probes.indices.flatMap { probe($0) } + limits + last.compactMap { $0 }
  }

  private var command: VerdictRow {
    var row: VerdictRow = VerdictRow(
      expected: plan.isService ? "the service keeps running" : "the command exits with 0",
      meaning: plan.isService ? "Until the drill ends it." : "In every run.", evidence: "no run came to its end")
    let runs: [CommandRun] = evidence.runs
    let ended = runs.filter(\.counts)
    guard !ended.isEmpty else { return row }
    let failed: Int? = runs.firstIndex { $0.counts && $0.failure != nil }
    row.isHeld = failed == nil
    row.output = output(of: runs)
    row.measured = plan.isService ? "\(failed == nil)" : "\(ended.count { $0.failure == nil }) of \(ended.count) runs"
    row.evidence =
      failed.map { "\(runs[$0].name(at: $0)) \(story(of: runs[$0]))" }
      ?? "\(calls.calls) calls in \(Self.shown(evidence.seconds))"
    if let failed, failed >= plan.instances, broken.isEmpty {
      row.evidence += "; the command must be able to run again on the same tables"
    }
    let uncounted = [(runs.count(where: \.wasKilled), "killed run"), (runs.count(where: \.isExcused), "struck run")]
    for (count, noun) in uncounted where count > 0 {
      row.evidence += "; not counted: \(ApplicationReport.counted(count, noun))"
    }
    return row
  }

  private var traffic: [VerdictRow] {
    guard plan.traffic != nil else { return [] }
    var row = VerdictRow(
      expected: "'traffic' exits with 0", meaning: "In every run.", evidence: "no run came to its end")
    let runs = evidence.traffic
    guard !runs.isEmpty else { return [row] }
    let failed = runs.firstIndex { $0.failure != nil }
    row.isHeld = failed == nil
    row.measured = "\(runs.count { $0.failure == nil }) of \(runs.count) runs"
    row.evidence = failed.map { "run \($0 + 1) \(story(of: runs[$0]))" } ?? "it ran beside the service"
    row.output = output(of: runs)
    return [row]
  }

  private func output(of runs: [CommandRun]) -> String {
    runs.enumerated().filter { !$1.output.isEmpty }.map {
      "R\($1.name(at: $0).dropFirst()) \(story(of: $1)):\n\($1.output)"
    }
    .joined(separator: "\n")
  }

  private var limits: [VerdictRow] {
    guard !drill.isBuiltIn else { return [] }
    let tries = evidence.probes.flatMap { $0.drop { $0.failure != nil } }
    let witnesses = (plan.isService ? [] : evidence.runs) + evidence.traffic + tries
    let judge = ServiceJudge(
      level: calls.service, end: evidence.seconds,
      hasServedAll: !witnesses.isEmpty && witnesses.allSatisfy { $0.failure == nil },
      hasCheckedData: evidence.afterwards?.isSuccess == true)
    return drill.expectations.filter { $0.kind != .convergedWithinSeconds }.map(judge.row)
  }

  /// How and when something failed, and which fault may be the cause.
  private func story(of run: CommandRun) -> String {
    let what: String = "\(run.failure ?? "succeeded") at \(Self.shown(run.toSeconds))"
    let begun: [FaultBand] = broken.map(\.band).filter { $0.fromSeconds <= run.toSeconds }
    if let band: FaultBand = begun.last(where: run.overlaps) { return "\(what); it ran during '\(band.text)'" }
    return begun.last.map { "\(what), after '\($0.text)'" } ?? "\(what), without any fault"
  }

  /// Tries count from the first success: until then the application was starting.
  private func probe(_ place: Int) -> [VerdictRow] {
    let probe: DrillProbe = plan.probes[place]
    let tries: [CommandRun] = Array(evidence.probes[place].drop { $0.failure != nil })
    let reason: String = evidence.probes[place].last.map { "its last try \(story(of: $0))" } ?? "no try ended"
    var gap: VerdictRow = VerdictRow(
      expected: "probe \(place + 1): gap_max \(probe.gapMax.seconds)s", meaning: "The longest time without a success.",
      evidence: reason)
    var share: VerdictRow = VerdictRow(
      expected: "probe \(place + 1): failures_max \(Decimals.shortest(probe.failuresPercentMax, 3))%",
      meaning: "The share of the tries that failed.", evidence: reason)
    let times: [Double] = tries.filter { $0.failure == nil }.map(\.toSeconds) + [evidence.seconds]
    let spans: [(Double, Double)] = Array(zip(times, times.dropFirst()))
    guard let (from, to) = spans.max(by: { $0.1 - $0.0 < $1.1 - $1.0 }) else { return [gap, share] }
    gap.isHeld = (to - from) * 1_000 <= probe.gapMax.milliseconds
    gap.measured = Self.shown(to - from)
    gap.evidence = "from \(Self.shown(from)) to \(Self.shown(to))"
    let overruns = spans.map { (from: Double, to: Double) -> Overrun in
      Overrun(excessMs: (to - from) * 1_000 - probe.gapMax.milliseconds, fromSeconds: from, toSeconds: to)
    }
    // Nobody knows how long the last gap would have lasted.
    gap.miss = .time(overruns[overruns.count - 1].excessMs > 0 ? [] : overruns.filter { $0.excessMs > 0 })
    judge(&share, tries, percentMax: probe.failuresPercentMax)
    return [gap, share]
  }

  private func judge(_ row: inout VerdictRow, _ tries: [CommandRun], percentMax: Double) {
    let failed: [CommandRun] = tries.filter { $0.failure != nil }
    let percent: Double = Double(failed.count * 100) / Double(tries.count)
    let unseen: FaultEvidence? = broken.first { fault in
      fault.action.isLasting && !tries.contains { $0.overlaps(fault.band) }
    }
    if percent <= percentMax, let unseen {
      row.evidence = "it was not tried during '\(unseen.band.text)'"
      return
    }
    row.isHeld = percent <= percentMax
    row.measured = "\(Decimals.shortest(percent, 1)) %"
    row.evidence =
      "\(failed.count) of \(tries.count) tries" + (failed.first.map { "; the first \(story(of: $0))" } ?? "")
  }

  private var afterwards: VerdictRow? {
    guard plan.afterwards != nil else { return nil }
    let end: CommandEnd? = evidence.afterwards
    return VerdictRow(
      expected: "'afterwards' exits with 0", meaning: "The application's invariants hold.", isHeld: end?.isSuccess,
      measured: end?.text ?? "not measured",
      evidence: end == nil ? "it did not run" : "after the command and all faults", output: evidence.afterwardsOutput,
      miss: .safety)
  }

  private var findings: VerdictRow? {
    guard let bound: Int = plan.findingsMax else { return nil }
    let kinds: [String] = plan.findingKinds
    let count: Int = counted.count
    let isInDoubt: Bool = plan.afterwards == nil && count + counted.doubts > bound
    let doubt: String? =
      isInDoubt ? "the suspicions may be mistakes; check the data with 'afterwards'" : nil
    var row: VerdictRow = VerdictRow(
      expected: "findings_max: \(bound)", meaning: "Mistakes that the application's calls show.",
      isHeld: count <= bound,
      measured: "\(count)",
      evidence: kinds.isEmpty ? "all kinds count" : "these count: \(kinds.joined(separator: ", "))")
    if counted.countsLoss { row.miss = .safety }
    // A note says what the detectors could not cover.
    if count <= bound, let note: String = calls.json["notes"]?[0]?.text ?? doubt {
      (row.isHeld, row.measured, row.evidence) = (nil, "\(count) or more", note)
    }
    return row
  }

  private var convergence: VerdictRow? {
    guard let asked: Expectation = drill.expectations.first(where: { $0.kind == .convergedWithinSeconds }) else {
      return nil
    }
    guard let seen: Convergence = evidence.convergence else {
      return VerdictRow(expected: asked.text, meaning: asked.meaning, evidence: "the timeline did not run to its end")
    }
    var row = VerdictRow(Judge.judge(asked, by: seen))
    row.miss = seen.miss(limitSeconds: asked.bound, after: evidence.faults)
    return row
  }

  private static func shown(_ seconds: Double) -> String { Decimals.fixed(seconds, 1) + " s" }
}
