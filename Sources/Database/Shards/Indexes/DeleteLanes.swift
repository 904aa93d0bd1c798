public import Bytes
import Environment
import Messages
import Store

/// Says which changes of this shard's feeds use delete lanes. Such a lane carries the deletes of index rows that move to
/// another shard.
///
/// A destination recognises a repeated change by its lane and its sequence. So every leader must choose the same lane for a
/// change, and the choice is part of the replicated state.
public final class DeleteLanes: ShardFeature {
  private unowned let shard: ShardMachine
  /// Changes after this sequence use delete lanes. Nil: no change does.
  public private(set) var since: UInt64?

  init(_ shard: ShardMachine) { self.shard = shard }

  static let row: StateRow.Kind? = .deleteLanes

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(value)
    since = try reader.varint()
    shard.store.requireFormat(StoreFormat.deleteLanes)
  }

  fileprivate func start(after sequence: UInt64) {
    guard since == nil else { return }
    Probes.hit(.deleteLanesStart)
    since = sequence
    var writer: ByteWriter = ByteWriter()
    writer.varint(sequence)
    shard.store.put(StateRow.key(.deleteLanes, .shardState).bytes, writer.bytes)
    shard.store.requireFormat(StoreFormat.deleteLanes)
  }
}

/// Later changes use ``DeleteLanes``. It has no fields, and only the first one counts.
public struct StartDeleteLanes: ShardEntry, Equatable {
  public static let kind: UInt8 = 110
  public static let version: UInt16 = EntryVersions.deleteLanes
  public static let changesItems: Bool = false
  public static let isForeseen: Bool = true

  public init() {}

  public init(from reader: inout ByteReader) {}

  public func encode(into writer: inout ByteWriter) {}

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.deleteLanes.start(after: moment.sequence)
    return nil
  }
}
