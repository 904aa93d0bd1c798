import Bytes
import Messages
import Store

/// A log entry about a transaction.
///
/// It names no version. The catalog's release admits the first transaction only when every node reads these entries, and
/// a leader must be able to end that transaction even if it has never heard from a member that is down.
public protocol TransactionEntry: ShardEntry {}

extension TransactionEntry {
  /// Items that such an entry writes are locked, or their proposed images are known.
  public static var isForeseen: Bool { true }
}

extension ShardCommand {
  static let transactionEntries: [any ShardEntry.Type] = [
    LockItems.self, UnlockItems.self, WriteItems.self,
    BeginTransaction.self, DecideTransaction.self, ForgetTransactions.self,
    ClaimToken.self, ReleaseToken.self, ExpireTokens.self,
  ]
}

extension ShardMachine.Effect {
  static func transaction(_ answer: TransactionAnswer) -> ShardMachine.Effect { .answer(answer.encoded) }
}

extension StateRow {
  /// The key of a row about one transaction. `part` numbers several of them.
  static func key(_ kind: Kind, _ id: TransactionID, part: UInt8 = 0) -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 32)
    writer.raw(key(kind, .shardState).bytes)
    id.encode(into: &writer)
    writer.u8(part)
    return writer.bytes
  }
}
