internal import CallAnalysis

/// Chooses the cases to try. Pure.
struct CaseList {
  let kinds: [FailureKind]
  var locks: [Lock] = []
  var triesEveryCall = false

  /// Each case runs a whole loop, so the time for all of its calls grows with the square of their number.
  private static let similarCallsMax = 8

  /// The first call of each group gets each failure. The further ones follow.
  ///
  /// - Parameter reference: the command two times in a row, without failures.
  func singles(_ reference: RunRecord) -> [FailureCase] {
    var ranked: [(rank: Int, value: FailureCase)] = []
    for kind in kinds {
      if kind.closesShard, Self.hasBacklog(reference) {
        ranked.append((0, FailureCase(steps: [.init(kind: kind, call: .firstListing)])))
      }
      let fitting = calls(for: kind, in: reference).filter {
        $0.process == 0 || kind == .staleRead || kind == .expired
      }
      for (rank, attempt) in sample(fitting) where triesEveryCall || rank == 0 || !kind.isTriedOnce {
        let value = FailureCase(steps: [.init(kind: kind, call: attempt.call)], runsTwice: attempt.process > 0)
        ranked.append((rank, value))
      }
    }
    return ranked.sorted { $0.rank < $1.rank }.map(\.value)
  }

  /// A second failure for each group of calls after the run's first failure.
  ///
  /// - Parameter known: the groups that occur without failures. Other calls handle an error.
  func pairs(after run: RunRecord, known: Set<String>) -> [(handlesError: Bool, value: FailureCase)] {
    guard !run.failures.hasTwoCopies, !run.hasTimedOut else { return [] }
    // The calls for further pages are new, so they can fail too.
    guard run.failures.steps.allSatisfy({ $0.kind.follows || $0.kind == .shortPage }) else { return [] }
    let later = Set(run.attempts.drop { $0.failure == nil }.dropFirst().filter { !$0.isRetry }.map(\.call))
    return kinds.filter(\.follows).flatMap { kind in
      sample(calls(for: kind, in: run).filter { later.contains($0.call) }).filter { $0.rank == 0 }.map {
        let step = FailureCase.Step(kind: kind, call: $0.attempt.call)
        return (!known.contains($0.attempt.group), FailureCase(steps: run.failures.steps + [step]))
      }
    }
  }

  /// Whether the command reads stream records that were there before it began.
  private static func hasBacklog(_ run: RunRecord) -> Bool {
    guard let first = run.attempts.firstIndex(where: \.hasRecords) else { return false }
    return !run.attempts[..<first].contains {
      $0.hasWritten && $0.tables.contains(where: run.attempts[first].tables.contains)
    }
  }

  private func sample(_ attempts: [Attempt]) -> [(rank: Int, attempt: Attempt)] {
    let groups = Dictionary(grouping: attempts.indices) { "\(attempts[$0].process) \(attempts[$0].group)" }
    let chosen = groups.values.flatMap { places in
      let isWhole = triesEveryCall || places.count <= Self.similarCallsMax
      return (isWhole ? places : [places[0], places[1], places[places.count - 1]]).enumerated()
    }
    return chosen.sorted { $0.element < $1.element }.map { ($0.offset, attempts[$0.element]) }
  }

  private func calls(for kind: FailureKind, in run: RunRecord) -> [Attempt] {
    sensitiveCalls(for: kind, in: run).filter { !$0.spared.contains(kind) }
  }

  /// The calls at which the failure can make a difference.
  private func sensitiveCalls(for kind: FailureKind, in run: RunRecord) -> [Attempt] {
    if kind.cutsPage { return FittingCalls(run: run).pages(for: kind) }
    if kind == .expired { return FittingCalls(run: run).expiringItems }
    if kind == .laggingRead { return FittingCalls(run: run).laggingReads }
    if kind == .overtaken { return FittingCalls(run: run).contestedWrites }
    if kind == .lateRequest { return FittingCalls(run: run).supersededWrites }
    if kind == .stalled {
      return run.attempts.filter { attempt in locks.contains { $0.guardedCalls.contains(attempt.call) } }
    }
    var items: Set<ItemName> = []
    var tables: Set<String> = []
    var hasRead = false
    return run.attempts.filter { attempt in
      defer {
        items.formUnion(attempt.changes.map(\.item))
        tables.formUnion(attempt.changes.map(\.item.table))
        hasRead = hasRead || attempt.kind == .read || attempt.showsItem || attempt.isConditional
      }
      guard !attempt.isRetry, attempt.kind != .control else { return false }
      if let delivery = attempt.delivery { return delivery.recordsBeforeStop(at: kind) != nil }
      if let mocked = attempt.mocked, kind == .partialBatch || !mocked.canMeet(kind) { return mocked.canMeet(kind) }
      let isBatch = attempt.call.operation.hasPrefix("Batch")
      switch kind {
      case .throttled: return true
      case .lostAnswer, .unknownOutcome, .lateAnswer, .killed: return attempt.hasWritten
      case .interleaved: return attempt.hasWritten && (hasRead || run.failures.work.isMixed && !items.isEmpty)
      case .partialBatch: return isBatch && attempt.items.count > 1
      case .slowBatch: return isBatch && attempt.items.count > 2
      case .cancelled: return attempt.call.operation.contains("Transact")
      case .inProgress: return attempt.hasWritten && attempt.hasRequestToken
      case .shortPage, .emptyPage, .expired, .laggingRead, .overtaken, .redelivered, .interrupted, .stalled,
        .lateRequest:
        return false
      case .conflict: return attempt.kind == .write && !isBatch || attempt.call.operation == "TransactGetItems"
      case .newShard, .split: return attempt.hasRecords && !run.failures.closesShard && !run.failures.has(.shortPage)
      case .staleRead:
        let isUnchanged =
          attempt.items.isEmpty ? tables.isDisjoint(with: attempt.tables) : items.isDisjoint(with: attempt.items)
        return attempt.isEventual && (!isUnchanged || !run.failures.work.earlier.isEmpty)
      }
    }
  }
}
