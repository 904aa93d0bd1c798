internal import CallAnalysis
internal import OS

/// Judges effects in other services. They must match the work that the tables show as done. Pure.
struct EffectJudge {
  private typealias Tally = EffectCounter.Tally

  let baseline: Baseline
  let run: RunRecord

  var flaws: [Flaw] {
    guard baseline.record.attempts.contains(where: { $0.mocked != nil }) else { return [] }
    let counter = EffectCounter(baseline.references)
    let once = counter.tallies(of: baseline.record.firstProcess)
    let twice = counter.tallies(of: baseline.record)
    let found = counter.tallies(of: run)
    let hasOtherEffects = found.keys.contains { twice[$0] == nil }
    let stored = storedRuns
    let due = stored ?? 0
    // Unless the tables tell, each start may rightly have done its work anew.
    let allowed = run.failures.hasTwoCopies ? 2 : (baseline.once.isEmpty ? nil : stored) ?? run.processes.count
    return twice.keys.filter { !counter.unsteady.contains($0) }.sorted().compactMap { target -> Flaw? in
      let usual = [Tally(), once[target] ?? Tally(), twice[target] ?? Tally()]
      let tally = found[target] ?? Tally()
      let further = max(0, allowed - 2) * (usual[2].count - usual[1].count)
      guard var flaw = excess(tally, over: usual[min(allowed, 2)], and: further) ?? loss(tally, of: usual[due]) else {
        return nil
      }
      if hasOtherEffects {
        flaw.isProven = false
        flaw.detail += " The command also made a call that it usually does not, which may set that right."
      }
      return flaw
    }
  }

  /// How many whole runs the tables show. Nil if they show unfinished work, which the other judges look at.
  var storedRuns: Int? {
    if baseline.deviations(of: run, from: baseline.once).isEmpty { return 1 }
    return run.processes.count > 1 && baseline.deviations(of: run, from: baseline.twice).isEmpty ? 2 : nil
  }

  /// Whether a start stored something, gave up a call to a mock, and exited with 0. An outbox leaves it to the next start.
  func hasPostponed(in process: Int) -> Bool {
    guard !run.failures.hasTwoCopies, !run.changes.isEmpty, run.processes[process].end.isSuccess else { return false }
    let calls = Dictionary(grouping: run.attempts(of: process).filter { $0.mocked != nil }, by: \.call)
    return calls.values.contains { $0.allSatisfy { $0.failure != nil } }
  }

  private func excess(_ found: Tally, over usual: Tally, and further: Int) -> Flaw? {
    guard found.repetition != .harmless, found.count > usual.count + further, let attempt = found.attempt else {
      return nil
    }
    let isRepeat = usual.contents.contains { found.contents[$0.key] ?? 0 > $0.value }
    let detail = sentence(attempt, found, usual) + " No idempotency key makes them one."
    return Flaw(.appliedTwice, isProven: isRepeat && found.repetition == .adds, detail).about(attempt)
  }

  private func loss(_ found: Tally, of usual: Tally) -> Flaw? {
    let missing = usual.count(beyond: found)
    guard missing > 0, let attempt = found.attempt ?? usual.attempt else { return nil }
    // A failed command has promised nothing, unless even its restart leaves the stored work without the effect.
    let hasRestarted = run.processes.count > 1 && run.struck.allSatisfy { $0.process < run.processes.count - 1 }
    guard run.processes.last?.end.isSuccess == true || hasRestarted && !baseline.once.isEmpty else { return nil }
    let others = found.contents.filter { usual.contents[$0.key] == nil }.values.reduce(0, +)
    guard missing > others else {
      var flaw = Flaw(.wrongResult, isProven: false, "\(attempt.label) sent something other than usual.")
      let texts = [usual, found].map { $0.contents.keys.sorted().joined(separator: "; ") }
      flaw.values = [ComparedValue(name: attempt.label, expected: texts[0], found: texts[1])]
      return flaw.about(attempt)
    }
    let kind: FindingKind =
      !run.hasSucceeded ? .halfDone : run.failures.has(.partialBatch) ? .unprocessedDropped : .writeGivenUp
    let start =
      found.count < usual.count ? sentence(attempt, found, usual) : "A usual effect of \(attempt.label) is missing."
    return Flaw(kind, isProven: !run.hasReadOldRange, start + " The tables hold nothing that would send the rest.")
      .about(attempt)
  }

  private func sentence(_ attempt: Attempt, _ found: Tally, _ usual: Tally) -> String {
    "\(attempt.label) took effect \(ApplicationReport.counted(found.count, "time")), where the work needs \(usual.count)."
  }

  /// What the judge leaves out.
  static func notes(_ baselines: [Baseline], _ mocks: Mocks) -> [String] {
    var unsteady: Set<String> = []
    for references in baselines.map(\.references) {
      let counter = EffectCounter(references)
      let tallies = references.flatMap { counter.tallies(of: $0) }.filter { counter.unsteady.contains($0.key) }
      unsteady.formUnion(tallies.compactMap { $0.value.attempt?.label })
    }
    let services = baselines.flatMap(\.record.attempts).filter { $0.mocked != nil }.flatMap(\.tables)
    let unused = Set(mocks.all.map(\.name)).subtracting(services.compactMap { mocks.mock(for: $0)?.name })
    return unsteady.sorted().map { "Not counted, because their number differs without any failure: calls of \($0)." }
      + (baselines.isEmpty ? [] : unused.sorted()).map {
        "The usual run made no counted call to the mock of \($0). Calls that bypass Gantry are not judged."
      }
  }
}

extension Attempt {
  /// `sqs:SendMessage orders`
  fileprivate var label: String { ([call.operation] + expressions.filter { !$0.isEmpty }).joined(separator: " ") }
}

extension Flaw {
  fileprivate func about(_ attempt: Attempt) -> Flaw {
    var flaw = self
    flaw.mocked = attempt
    return flaw
  }
}
