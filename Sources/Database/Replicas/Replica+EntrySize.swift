import Messages
import Raft
import Shards

/// The journal stops its node at an entry that is too large. So no request may become one.
extension Replica {
  /// Puts an entry in the log. Nil if this replica does not lead, if the entry is too large, or if a split has frozen
  /// the shard.
  func append(_ payload: [UInt8]) -> LogPosition? {
    if let stage = shard?.stage, stage == .closing || stage == .frozen { return nil }
    return payload.count <= entryBytesMax ? raft.propose(payload) : nil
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
