internal import CallAnalysis
internal import Items

/// Judges how a consumer followed a closed stream shard to its children. Pure.
struct ShardJudge {
  let baseline: Baseline
  let run: RunRecord

  /// A start that missed the child has added its own work, and no run without failures tells how much.
  var preventsComparison: Bool { run.startsWithoutChild > 0 && !baseline.isIdempotent }

  /// They are not compared, because a new shard rightly gets a checkpoint of its own.
  var checkpoints: Set<Measure.Family> {
    guard run.failures.closesShard else { return [] }
    let changes = (run.changes + baseline.record.changes).filter {
      $0.new?.texts.contains { $0.contains("shardId-") } == true
    }
    return Set(changes.map { baseline.mask.family(of: $0.item) })
  }

  var unreadChild: Flaw? {
    guard run.startsWithoutChild > 1 else { return nil }
    let hasLooked = run.attempts.last { $0.kind == .stream }?.process == run.processes.count - 1
    var flaw = Flaw(.skippedRecords, isProven: hasLooked, "The command never read a child, not even after a restart.")
    flaw.cause = .unreadChildShard
    return flaw
  }

  /// A consumer that ends at its first empty answer may leave the child to its next start. One that polls may not.
  var lateChild: Flaw? {
    guard run.startsWithoutChild == 1,
      baseline.record.firstProcess.attempts.count(where: { $0.call.operation == "GetRecords" && !$0.hasRecords }) > 1
    else { return nil }
    let detail = "The command exited with 0 without reading a child. A consumer that keeps running must look for it."
    return Flaw(.skippedRecords, isProven: false, detail)
  }

  /// A consumer that stores nothing but checkpoints shows its work only in its answer.
  var droppedRecords: Flaw? {
    let checkpoints = checkpoints
    guard run.failures.closesShard, run.startsWithoutChild == 0, run.hasSucceeded, !run.hasDeliveries,
      run.changes.allSatisfy({ checkpoints.contains(baseline.mask.family(of: $0.item)) }),
      let changes = AnswerChanges(of: 0, in: run, baseline), changes.hasLostWords, !changes.mayBeDurations
    else { return nil }
    let results = changes.changed.filter { !$0.usual.text.contains("shardId-") }
    guard !results.isEmpty else { return nil }
    // Reports of each shard add lines, and counts of shards or polls grow.
    let isProven = changes.added.isEmpty && results.contains(where: Self.tellsLess)
    var flaw = Flaw(
      .skippedRecords, isProven: isProven, "The command read each child, but its answer is not the usual one.")
    flaw.values = changes.values
    return flaw
  }

  private static func tellsLess(_ pair: UsualAnswer.Pair) -> Bool {
    guard let found = pair.found else { return true }
    let lost = pair.usual.words.removing(found.words).compactMap { Double($0) }
    let gained = found.words.removing(pair.usual.words).compactMap { Double($0) }
    return lost.count == gained.count && zip(lost, gained).contains { $1 < $0 }
  }

  /// Work that is missing or out of order after a new shard needs advice on streams, not on transactions.
  func renaming(_ flaw: Flaw) -> Flaw {
    guard run.failures.steps.map(\.kind.closesShard) == [true], flaw.kind != .appliedTwice else { return flaw }
    var flaw = flaw
    flaw.kind = .skippedRecords
    return flaw
  }
}
