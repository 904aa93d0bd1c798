import Bytes
import Messages
import Store

/// A log entry about a transaction.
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
  private static let locksPrefix: RowKey = key(.locks, .shardState)
  private static let recordPrefix: RowKey = key(.transaction, .shardState)

  /// The key of the row that holds one ``LockItems`` entry.
  static func locks(_ id: TransactionID, part: UInt8) -> [UInt8] { key(prefix: locksPrefix, id, part: part) }

  /// The key of a transaction's record.
  static func record(_ id: TransactionID) -> [UInt8] { key(prefix: recordPrefix, id, part: 0) }

  private static func key(prefix: RowKey, _ id: TransactionID, part: UInt8) -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 32)
    writer.raw(prefix.bytes)
    id.encode(into: &writer)
    writer.u8(part)
    return writer.bytes
  }
}
