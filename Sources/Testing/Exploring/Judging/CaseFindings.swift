internal import CallAnalysis
internal import OS

/// Chooses what to report of one case: each damage, but not what merely follows from one that counts. Pure.
struct CaseFindings {
  let baseline: Baseline
  let run: RunRecord
  let plan: ExplorePlan
  /// For two different requests.
  var otherOrder: Baseline?

  var all: [ExploreFinding] {
    let judge = RunJudge(baseline: baseline, run: run, otherOrder: otherOrder)
    let judged = judge.flaws.map { ExploreFinding($0, in: run, baseline, plan) }
    let accepted = judged.filter { $0.reason != nil }
    let damage = judged.filter { $0.counts && $0.kind != .checkFailed }
    guard damage.isEmpty else { return damage + accepted }
    var rest = judged.filter { $0.reason == nil } + shownByCalls
    if !accepted.isEmpty, let answer = judge.answerBesideDamage, !judged.contains(where: { $0.kind == answer.kind }) {
      rest.append(ExploreFinding(answer, in: run, baseline, plan))
    }
    if let proven = rest.first(where: \.counts) { return [proven] + accepted }
    return accepted + rest.prefix(1)
  }

  /// Keys and records that were never read leave no trace in the data. Threads may lose updates in the references too.
  private var shownByCalls: [ExploreFinding] {
    let found = run.processes.filter(\.end.isSuccess).flatMap(\.findings).filter {
      $0.kind == .skippedRecords || $0.kind == .unprocessedDropped && $0.operation != "BatchWriteItem"
        || $0.kind == .lostUpdate
    }
    return found.map { ExploreFinding($0, in: run, baseline, plan) }
  }
}
