internal import CallAnalysis
internal import Items
internal import OS

/// Judges what a command tells its caller, by its answer and by its exit status. The data may be right all the same. Pure.
struct AnswerJudge {
  let baseline: Baseline
  let run: RunRecord

  private static let oldAnswerExcuse = " That is right if its caller may see old data."

  var flaw: Flaw? {
    if let disagreement { return disagreement }
    if run.failures.hasSecondCopy { return mistakeInCode }
    guard let cause = run.struck.last else { return nil }
    if let own = run.ownConflicts.first, !own.hasLooked { return refusal(at: own.place, own.item) }
    guard run.processes[cause.process].end.isSuccess else { return crash(of: cause.process) }
    // A restart rightly reports only the rest of the work, and a consumer may report each shard.
    return run.hasSucceeded && !run.failures.closesShard ? wrongAnswer(after: cause) : nil
  }

  /// For cases in which a command may rightly give up although all its calls have succeeded, as at a lock that is taken.
  var mistakeInCode: Flaw? {
    run.processes.filter { !$0.end.isSuccess }.compactMap(languageError).mostTelling
  }

  /// Two runs in a row answer with the same stored id, as a get-or-create does. So two copies must agree too.
  private var disagreement: Flaw? {
    guard run.failures.hasTwoCopies, !run.failures.work.isMixed, run.hasSucceeded, !agreeOnID(run),
      baseline.references.allSatisfy(agreeOnID),
      run.processes.allSatisfy({ result in
        baseline.answers.contains { $0?.difference(to: result.answer ?? "").isEmpty == true }
      })
    else { return nil }
    let hasOwnIDs = run.processes.allSatisfy { !ids(in: [$0.answer ?? ""]).isEmpty }
    let detail = "Usually both runs answer with the id that is stored. Here one of them answered with another."
    return hasOwnIDs ? Flaw(.wrongAnswer, detail) : nil
  }

  private func agreeOnID(_ run: RunRecord) -> Bool {
    let stored = ids(in: run.changes.flatMap { $0.new?.texts ?? [] })
    return !run.processes.reduce(stored) { $0.intersection(ids(in: [$1.answer ?? ""])) }.isEmpty
  }

  /// The words that vary, without times and numbers, which two runs can share by chance.
  private func ids(in texts: [String]) -> Set<Substring> {
    let words = texts.flatMap(SteadyWords.words).flatMap { $0.split { "=:/".contains($0) } }
    return Set(words).filter { $0.count(where: \.isLetter) > 1 && $0.count > 7 && baseline.mask.varies($0) }
  }

  /// The caller must not be told that a stored change was refused.
  private func refusal(at place: Int, _ item: ItemName) -> Flaw? {
    let retry = run.attempts[place]
    guard !run.attempts[place...].contains(where: { $0.process == retry.process && $0.failure != nil }) else {
      return nil
    }
    let result = run.processes[retry.process]
    let start = "The write is stored, but its retry failed on it. "
    guard result.end.isSuccess else {
      // It took its own lock for another's, and that lock has expired as it should.
      if let last = run.processes.last, last.secondsPassed > 0, last.end.isSuccess { return nil }
      let isPassedOn = quotesError(of: retry, result.output)
      let detail = isPassedOn ? "The command passed that error on." : "The command took that for a refusal."
      return Flaw(.failedOnOwnWrite, isProven: !isPassedOn, start + detail, on: item)
    }
    guard retry.process == 0, let changes = AnswerChanges(of: 0, in: run, baseline) else { return nil }
    guard !changes.changed.isEmpty || baseline.answers[0]?.isEmpty == true && !changes.added.isEmpty else { return nil }
    // A receipt beside the change, or an id in a set, is there to tell the command that the work is done.
    let hasReceipt = retry.items.count > 1 || retry.condition.contains("contains")
    // 200 in place of 201 is how HTTP says that a repeated request has succeeded.
    let saysDone = result.status != baseline.record.processes[0].status && [200, 204].contains(result.status)
    let isProven = !changes.changed.isEmpty && !hasReceipt && !saysDone && !goesOn(after: place)
    let detail =
      "The command did not look whose write it was, and gave another answer than usual. "
      + "That is right only if its caller takes both answers for success."
    var flaw = Flaw(.failedOnOwnWrite, isProven: isProven, start + detail, on: item)
    flaw.values = changes.values
    return flaw
  }

  /// The command has made the next of its usual writes, so it may have taken the failed condition for success.
  /// A further round of a loop does not show that, and neither does the release of a lock.
  private func goesOn(after place: Int) -> Bool {
    let earlier = run.attempts[...place].filter { $0.kind == .write }
    let written = Set(earlier.flatMap(\.items))
    let next = Set(baseline.record.attempts(of: 0).map(\.group)).subtracting(earlier.map(\.group))
    return run.attempts[place...].contains { attempt in
      next.contains(attempt.group) && attempt.changes.contains { !written.contains($0.item) }
    }
  }

  /// An error is the command's own if it had none to pass on.
  private func crash(of process: Int) -> Flaw? {
    guard process == 0 || baseline.record.hasSucceeded && run.failures.runsTwice,
      case .exited = run.processes[process].end
    else { return nil }
    guard !run.hasDeliveries else { return nil }
    let attempts = run.attempts(of: process)
    let usual = Dictionary(baseline.record.attempts(of: process).map { ($0.call, $0) }) { _, last in last }
    let isExpected = { (attempt: Attempt) in
      guard let known = usual[attempt.call], known.error != nil else { return false }
      return attempt.error == known.error
    }
    let outcomes = Dictionary(attempts.map { ($0.call, $0) }) { _, last in last }.values
    let haveAllSucceeded = outcomes.allSatisfy { $0.isAnswered || isExpected($0) }
    let result = run.processes[process]
    // A command may limit its time and its retries.
    let hasRetriedLong = attempts.count { $0.failure != nil } >= ExploreLimits.failedAttemptsMax
    let wasSlowed = hasRetriedLong || run.failures.steps.contains { $0.kind == .slowBatch || $0.kind.isLate }
    if haveAllSucceeded, !wasSlowed {
      let detail = "All calls succeeded, but the command \(result.end.text)."
      guard reportsOldData(process) else { return Flaw(.crashed, detail) }
      return Flaw(.wrongAnswer, isProven: false, detail + Self.oldAnswerExcuse)
    }
    var flaw = languageError(in: result)
    if haveAllSucceeded, run.failures.has(.slowBatch) { flaw?.isProven = true }
    return flaw
  }

  /// Work that only reads has said that it found nothing, which is no more than an old answer.
  private func reportsOldData(_ process: Int) -> Bool {
    let result = run.processes[process]
    let isOwnFault = languageError(in: result) != nil || result.status ?? 0 >= 500
    return run.hasReadOldData && !isOwnFault && !baseline.record.attempts(of: process).contains(where: \.hasWritten)
  }

  private func languageError(in result: CommandResult) -> Flaw? {
    guard let error = LanguageError(in: result.output, usual: baseline.record.output) else { return nil }
    let detail = "The command ended with '\(error.name)' while it handled the failure."
    return Flaw(.crashed, isProven: error.isUndefinedName, detail)
  }

  private func wrongAnswer(after cause: Attempt) -> Flaw? {
    let result = run.processes[cause.process]
    guard !run.hasDeliveries, let answer = result.answer,
      let changes = AnswerChanges(of: cause.process, in: run, baseline)
    else { return nil }
    // A second run that misses the first may answer as the first does.
    if cause.process > 0, baseline.answers[0]?.difference(to: answer).isEmpty == true { return nil }
    let isPartial = cause.failure == .partialBatch || cause.failure?.cutsPage == true
    var flaw: Flaw?
    if isPartial, !changes.repeated.isEmpty {
      flaw = Flaw(.wrongAnswer, "All calls succeeded, but the answer holds an item more often than usual.")
    } else if isPartial, changes.showsFurtherItems {
      flaw = Flaw(.wrongAnswer, "All calls succeeded, but the answer holds items that it usually does not.")
    } else if !changes.changed.isEmpty, !quotesError(of: cause, answer) {
      flaw = changedAnswer(after: cause, changes)
      if changes.mayBeDurations {
        flaw?.isProven = false
        flaw?.detail += " That is right if the number that differs is a duration."
      }
    }
    flaw?.values = changes.values
    if result.findings.contains(where: { $0.kind == .unprocessedDropped }) { flaw?.kind = .unprocessedDropped }
    return flaw
  }

  private func changedAnswer(after cause: Attempt, _ changes: AnswerChanges) -> Flaw? {
    if cause.isAnswered {
      let detail = "All calls succeeded, but the answer is not the usual one."
      if run.hasReadOldData { return Flaw(.wrongAnswer, isProven: false, detail + Self.oldAnswerExcuse) }
      return Flaw(.wrongAnswer, isProven: changes.hasLostWords || changes.extraAttempts <= 0, detail)
    }
    let successes = [run, baseline.record].map { run in
      run.attempts(of: cause.process).filter { $0.group == cause.group && $0.isAnswered }
    }
    if successes[0].count < successes[1].count {
      let detail = "The call never succeeded. The command gave another answer than usual, and reported no error."
      return Flaw(.wrongAnswer, isProven: cause.kind == .read, detail)
    }
    guard changes.hasLostWords, cause.kind == .read || successes.joined().contains(where: \.showsItem) else {
      return nil
    }
    return Flaw(.wrongAnswer, isProven: false, "The retry succeeded, but the answer is not the usual one.")
  }

  private func quotesError(of attempt: Attempt, _ text: String) -> Bool {
    attempt.errorTexts.contains { text.contains($0) }
  }
}

extension Attempt {
  /// The command got status 200.
  fileprivate var isAnswered: Bool { error == nil && failure?.hidesEffect != true && failure != .killed }
}
