internal import CallAnalysis
internal import Items

/// Says whether a wrong result comes from a page that the command did not continue. Pure.
struct PageJudge {
  let baseline: Baseline
  let run: RunRecord

  func adjusting(_ flaw: Flaw) -> Flaw {
    guard run.failures.steps.map(\.kind.cutsPage) == [true], let last = lastPage,
      let page = last.page, page.next != nil
    else { return flaw }
    var flaw = flaw
    if last.kind == .stream {
      guard recordCount(run) < recordCount(baseline.record) else { return flaw }
      flaw.kind = .skippedRecords
      flaw.isProven = false
      flaw.detail = "The command left records unread. That is right if its next start reads them."
      return flaw
    }
    if flaw.kind != .checkFailed { flaw.kind = .pageNotContinued }
    flaw.detail = "The command did not ask for the next page. " + flaw.detail
    let usual = baseline.record
    let isSeenToGoOn = usual.continuedPages.contains { usual.attempts[$0].group == last.group }
    if page.limit != nil, !isSeenToGoOn, mayHandOnKey {
      flaw.isProven = false
      flaw.detail += " The call has a Limit, so that is right if the caller gets the key of the next page."
    }
    return flaw
  }

  /// The tables, a mock or the answer have got something new, which could be the next page's key.
  private var mayHandOnKey: Bool {
    guard run.attempts.allSatisfy({ $0.mocked == nil }), let usual = baseline.answers[0] else { return true }
    let stored = baseline.deviations(of: run, from: baseline.once).filter { $0.isNew && $0.measure.form != .sum }
    let difference = usual.difference(to: run.processes[0].answer ?? "")
    return !stored.isEmpty || !difference.added.isEmpty || difference.changed.contains(where: Self.tellsMore)
  }

  /// A count that has taken the place of another is nothing new.
  private static func tellsMore(_ pair: UsualAnswer.Pair) -> Bool {
    guard let found = pair.found else { return false }
    let gained = found.words.removing(pair.usual.words).map(\.withoutDigits)
    return !gained.removing(pair.usual.words.removing(found.words).map(\.withoutDigits)).isEmpty
  }

  /// The last one that the command has read of the result that was cut.
  private var lastPage: Attempt? {
    let rest = run.attempts.drop { $0.failure == nil }
    guard var last = rest.first else { return nil }
    for attempt in rest.dropFirst() where attempt.process == last.process {
      if let start = attempt.page?.start, start == last.page?.next { last = attempt }
    }
    return last
  }

  private func recordCount(_ run: RunRecord) -> Int {
    run.attempts.filter { $0.process == 0 && $0.kind == .stream }.reduce(0) { $0 + ($1.page?.count ?? 0) }
  }
}
