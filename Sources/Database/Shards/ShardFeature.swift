import Bytes
import Catalog
import Messages

/// The part of a shard's machine that one feature owns: its state, its own rows, and what others ask about it. The feature's
/// commands are ``ShardEntry``s in the same folder.
///
/// To add a feature, name it in ``ShardMachine/features``.
protocol ShardFeature: AnyObject {
  /// The kind of the feature's rows in the shard's own state; nil if it has none.
  static var row: StateRow.Kind? { get }

  /// Takes one of these rows when the shard is opened. `id` is the table or index in its key.
  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes)

  /// The settings of a table have changed.
  ///
  /// - Parameters:
  ///   - settings: nil if the table is gone.
  ///   - indexes: those that are gone.
  func follow(_ table: TableID, _ settings: TableSettings?, without indexes: [TableID])

  /// The replica no longer leads, so its proposals may never be committed.
  func stepDown()
}

extension ShardFeature {
  static var row: StateRow.Kind? { nil }
  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {}
  func follow(_ table: TableID, _ settings: TableSettings?, without indexes: [TableID]) {}
  func stepDown() {}
}
