internal import CallAnalysis
internal import OS

/// Judges what remains in S3. It must match the work that the tables show as done. Pure.
struct ObjectJudge {
  private let tables: Baseline
  private let whole: RunRecord
  /// The same runs, with objects in place of items.
  private let baseline: Baseline
  private let run: RunRecord

  /// Nil if the command does not use S3.
  init?(baseline tables: Baseline, run: RunRecord) {
    guard [run, tables.record].contains(where: { !$0.remains.isEmpty }) else { return nil }
    self.tables = tables
    whole = run
    baseline = Baseline(tables.references.map(\.ofObjects), ignoring: tables.mask.ignored)
    self.run = run.ofObjects
  }

  var flaw: Flaw? { [brokenLink, lostUpdate, difference].compactMap { $0 }.mostTelling }

  /// A restart may still store an object that is missing. But until it comes, readers are led to a deleted one.
  private var brokenLink: Flaw? {
    let each = whole.remains.map(ObjectLinks(tables).broken)
    let all = (each.last ?? []) + each.joined().filter { $0.looksFinished && $0.deletedObject != nil }
    guard let broken = all.first(where: \.looksFinished) ?? all.first else { return nil }
    let fate = broken.deletedObject == nil ? "was never stored" : "the command has deleted"
    let excuse = broken.looksFinished ? "" : " That is right if the item tells its readers so."
    let detail = "'\(broken.place.attribute)' names an object that \(fate).\(excuse)"
    var flaw = Flaw(.missingObject, isProven: broken.looksFinished, detail, on: broken.item)
    flaw.cause = .brokenLink(broken.place)
    return flaw
  }

  private var lostUpdate: Flaw? {
    guard run.failures.hasSecondCopy, run.hasSucceeded else { return nil }
    let wrong = Set(baseline.deviations(of: run, from: baseline.twice).map(\.measure.family))
    let lost = run.outdatedWrites.first {
      run.attempts[$0.place].hasWritten && wrong.contains(baseline.mask.family(of: $0.item))
    }
    let detail = "One copy read an object, the other changed it, and the first wrote it without noticing."
    return lost.map { about(baseline.mask.family(of: $0.item), Flaw(.lostUpdate, detail)) }
  }

  /// The results that fit the tables. None if these show unfinished work, which the other judges look at.
  private var allowed: [DataEffect] {
    guard run.processes.last?.end.isSuccess == true else { return [] }
    if run.failures.work.isMixed { return run.hasSucceeded ? [baseline.twice] : [] }
    guard let stored = EffectJudge(baseline: tables, run: whole).storedRuns else { return [] }
    if stored == 2 { return [baseline.twice] }
    return run.processes.count == 1 ? [baseline.once] : [baseline.once, baseline.twice]
  }

  private var difference: Flaw? {
    let differences = allowed.map { FlawSite.telling(baseline.deviations(of: run, from: $0)) }
    guard !differences.isEmpty else { return nil }
    let losses = differences.map { $0.filter(isLoss) }
    if !losses.contains(where: \.isEmpty) { return loss(losses[0][0]) }
    if var kept = KeptValueJudge(baseline: baseline, run: run).flaw, let item = kept.item {
      kept.detail = "The command exited with 0, but an object has kept its old content."
      return about(baseline.mask.family(of: item), kept)
    }
    // A start that breaks off rightly leaves its uploads behind.
    guard run.hasSucceeded, run.processes.count == 1, let other = differences[0].first else { return nil }
    let isLeftover = other.measure.form == .item
    let detail = isLeftover ? "An object remains that is usually not there." : "An object has another content."
    var flaw = about(other.measure.family, Flaw(isLeftover ? .writeGivenUp : .wrongResult, isProven: false, detail))
    if isLeftover { flaw.cause = .leftover }
    return flaw
  }

  /// An object is missing, or the write of its usual content. Or the work is to delete it, and it is still there.
  private func isLoss(_ deviation: Deviation) -> Bool {
    let family = deviation.measure.family
    guard deviation.measure.form == .item else {
      return baseline.lacksWrite(of: family, in: run)
    }
    guard deviation.expected < 0 else { return deviation.found < deviation.expected }
    // An object that another has replaced only takes up space.
    let onlyDeletes = baseline.record.firstProcess.changes.allSatisfy { $0.new == nil }
    return onlyDeletes && deviation.found > deviation.expected
  }

  private func loss(_ deviation: Deviation) -> Flaw {
    let family = deviation.measure.family
    let deletes = [run, baseline.record].map { run in
      run.changes.contains { $0.new == nil && baseline.mask.family(of: $0.item) == family }
    }
    if deletes == [true, false] {
      return about(family, Flaw(.dataDestroyed, "The command deleted an object that usually remains."))
    }
    let what =
      deviation.measure.form != .item
      ? "an object lacks its last change" : deviation.expected < 0 ? "an object is not deleted" : "an object is missing"
    let detail = "The tables show the work as done, but \(what)."
    return about(family, Flaw(run.hasSucceeded ? .writeGivenUp : .halfDone, isProven: !whole.hasReadOldRange, detail))
  }

  /// Blames the last call that changed such an object, in this run or else in the usual one.
  private func about(_ family: Measure.Family, _ flaw: Flaw) -> Flaw {
    var flaw = flaw
    flaw.item = nil
    flaw.mocked = (tables.record.attempts + whole.attempts).last { attempt in
      attempt.mocked?.changes.contains { baseline.mask.family(of: $0.item) == family } == true
    }
    return flaw
  }
}

extension RunRecord {
  /// Only the calls on objects, as if these were items.
  fileprivate var ofObjects: RunRecord {
    let calls = attempts.compactMap { attempt -> Attempt? in
      guard let mocked = attempt.mocked, !mocked.objects.isEmpty else { return nil }
      var call = attempt
      call.items = mocked.objects
      call.changes = mocked.changes
      return call
    }
    return RunRecord(failures: failures, attempts: calls, processes: processes)
  }
}
