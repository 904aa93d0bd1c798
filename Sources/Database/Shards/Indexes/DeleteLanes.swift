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
  /// For each depth: moves after this sequence use delete lanes. A move between two of the region's first shards has the
  /// depth 0, one between the halves of such a shard the depth 1, and so on. The row holds a varint for each.
  public private(set) var starts: [UInt64] = []

  /// Nil: no change uses delete lanes.
  public var since: UInt64? { starts.first }

  init(_ shard: ShardMachine) { self.shard = shard }

  static let row: StateRow.Kind? = .deleteLanes

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(value)
    repeat { starts.append(try reader.varint()) } while !reader.isAtEnd
    requireFormat()
  }

  fileprivate func start(toDepth depth: Int, after sequence: UInt64) {
    guard starts.count <= depth else { return }
    Probes.hit(.deleteLanesStart)
    starts += repeatElement(sequence, count: depth + 1 - starts.count)
    var writer: ByteWriter = ByteWriter()
    for start in starts { writer.varint(start) }
    shard.store.put(StateRow.key(.deleteLanes, .shardState).bytes, writer.bytes)
    requireFormat()
  }

  private func requireFormat() {
    shard.store.requireFormat(starts.count > 1 ? StoreFormat.splits : StoreFormat.deleteLanes)
  }
}

/// Later moves of depth 0 use ``DeleteLanes``. It has no fields, and only the first one counts.
public struct StartDeleteLanes: ShardEntry, Equatable {
  public static let kind: UInt8 = 110
  public static let changesItems: Bool = false
  public static let isForeseen: Bool = true

  public init() {}

  public init(from reader: inout ByteReader) {}

  public func encode(into writer: inout ByteWriter) {}

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.deleteLanes.start(toDepth: 0, after: moment.sequence)
    return nil
  }
}

/// Later moves up to that depth use ``DeleteLanes``.
///
/// ```
/// depth (u8)
/// ```
public struct DeepenDeleteLanes: ShardEntry {
  public static let kind: UInt8 = 150
  public static let changesItems = false
  public static let isForeseen = true

  private let depth: UInt8

  public init(to depth: UInt8) { self.depth = depth }

  public init(from reader: inout ByteReader) throws(MalformedBytes) { depth = try reader.u8() }

  public func encode(into writer: inout ByteWriter) { writer.u8(depth) }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.deleteLanes.start(toDepth: Int(depth), after: moment.sequence)
    return nil
  }
}
