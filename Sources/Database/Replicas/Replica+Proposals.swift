import Messages
public import Raft
public import Shards

/// How a leader puts entries in its log.
extension Replica {
  /// - Parameter mayShare: the payload is a put in its envelope, and does not return the new item.
  func propose(_ payload: [UInt8], to: ReplyTo, answer: Answer?, mayShare: Bool = false) -> LogIndex? {
    guard let position = mayShare ? append(put: payload) : append(payload) else { return nil }
    waiting.append(.init(index: position.index, to: to, answer: answer, isProposal: true))
    return position.index
  }

  /// Puts the removal of an expired item in the log. False if it cannot; true also if the item is being written:
  /// the next sweep finds what became of it.
  public func expire(_ expiry: Expiry) -> Bool {
    guard let shard, isServing, !isSwitching, raft.cachedBytes < Self.backlogBytesMax / 2 else { return false }
    guard shard.archive.pause?.isHolding != true, shard.stage < .closing else { return false }
    guard !shard.isBeingWritten(expiry.key) else { return true }
    guard let position = raft.propose(ShardCommand.expire(expiry).encode()) else { return false }
    shard.proposed(expiry.key, nil, at: position.index)
    return true
  }

  /// Has every replica sum a range of its rows. Nil if it cannot now.
  public func propose(_ order: RangeSumOrder) -> LogIndex? {
    guard shard != nil, propose(.sumRange(order)) else { return nil }
    return raft.last.index
  }

  /// Puts a command of this leader's own in the log; nobody waits for it. False if it cannot.
  ///
  /// - Parameter isUrgent: it does not give way to a backlog of writes. The caller must bound such commands itself.
  public func propose(_ command: ShardCommand, isUrgent: Bool = false) -> Bool {
    guard isServing, !isSwitching, isUrgent || raft.cachedBytes < Self.backlogBytesMax / 2 else { return false }
    if command.changesItems, shard?.isClosed == true { return false }
    return append(command.encode()) != nil
  }

  /// Puts an entry in the log. Nil if this replica does not lead, if the entry is too large, or if a split has frozen
  /// the shard. The journal would stop its node at an entry that is too large.
  func append(_ payload: [UInt8]) -> LogPosition? {
    if let stage = shard?.stage, stage == .closing || stage == .frozen { return nil }
    return payload.count <= entryBytesMax ? raft.propose(payload) : nil
  }

  /// Larger shared entries would save no more.
  private static let sharedBytesMax = 16 << 10

  /// The puts of one turn share an entry. Each entry costs work in the log, the journal and the followers.
  private func append(put payload: [UInt8]) -> LogPosition? {
    if let sharedEntry, raft.extend(sharedEntry, by: payload, bytesMax: min(Self.sharedBytesMax, changeBytesMax)) {
      return sharedEntry
    }
    sharedEntry = append(payload)
    return sharedEntry
  }

  /// The bound for a client's change. The rest is room for the keys and versions with which indexes and regions get the item.
  var changeBytesMax: Int { entryBytesMax - entryBytesMax / 64 }

  /// The size may depend on entries that are not committed yet, so the answer waits for them.
  func refuseAsTooLarge(_ stamp: OperationStamp?, to: ReplyTo) -> Answer? {
    answerWithoutEntry(.refused(.invalid(Self.tooLarge)), after: raft.last.index, stamp, to: to)
    return nil
  }

  private static let tooLarge: String =
    "The write is too large for Gantry's log, because the item has very many tiny values. The old item counts too if "
    + "ReturnValues or ReturnConsumedCapacity needs it. Use fewer values, or leave out these parameters."
}
