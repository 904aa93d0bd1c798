import Messages

/// What the participants of a transaction have answered to its prepares.
struct PreparedItems {
  /// In the order of the actions. They are incomplete unless every participant has given its own.
  private(set) var findings: [ItemFinding]
  /// The participants that are known to hold locks.
  private(set) var locked: [Participant] = []
  /// The first reason why a participant has no findings.
  private(set) var failure: CallOutcome?
  /// Another attempt with the same token still holds a lock. It cannot commit, so the lock goes soon.
  private(set) var meetsOtherAttempt: Bool = false
  /// The participants that have split or are about to.
  private(set) var splitting: [ShardID] = []
  /// The sizes of the items, if the token had committed before a split separated them.
  private(set) var repeated: [UInt32]?

  /// - Parameter results: one for each participant. The first participant's answer to ``AskToken`` may follow.
  init(_ results: ArraySlice<StepResult>, of participants: [Participant]) {
    findings = Array(repeating: .conflict, count: participants.reduce(0) { $0 + $1.positions.count })
    locked.reserveCapacity(participants.count)
    for (participant, result) in zip(participants, results) {
      switch result.transaction {
      case .findings(let part):
        participant.insert(part, into: &findings)
        if part.allSatisfy({ $0.answer != nil }) { locked.append(participant) }
      case .pending: meetsOtherAttempt = true
      default: note(result, at: participant.shard)
      }
    }
    guard let result = results.dropFirst(participants.count).first else { return }
    switch result.transaction {
    case .repeated(let sizes, _): repeated = sizes
    case .done: break
    default: note(result, at: participants[0].shard)
    }
  }

  private mutating func note(_ unusable: StepResult, at shard: ShardID) {
    guard !unusable.metSplit else { return splitting.append(shard) }
    failure = failure ?? unusable.failureWithoutEffect(at: shard)
  }
}
