public import Bytes
import Messages
public import Raft

/// A command that a feature puts into a shard's log: its bytes, and what every replica does with it.
///
/// What ``apply(to:at:)`` does depends on the entry and on the shard's state alone. To add a command, conform a type to this
/// protocol in the feature's folder, and name it in ``ShardCommand/entries``.
public protocol ShardEntry: Sendable {
  /// The first byte of the command. It is stored: never reuse a number.
  static var kind: UInt8 { get }

  /// Whether it can change items or rows of indexes. If not, the shard's count of rows stays valid.
  static var changesItems: Bool { get }

  /// Whether the leader that proposes it knows what becomes of items and their versions. False unless the type says otherwise.
  static var isForeseen: Bool { get }

  /// Whether it is small and completes earlier work, so that a full disk's reserve takes it. False unless the type says
  /// otherwise.
  static var usesReserve: Bool { get }

  /// A generous estimate of the encoded size in bytes. 64 unless the type says otherwise.
  var sizeHint: Int { get }

  /// Writes the fields that follow the kind.
  func encode(into writer: inout ByteWriter)

  init(from reader: inout ByteReader) throws(MalformedBytes)

  /// Called on the leader once the entry for a request is in its log. Does nothing unless the type says otherwise.
  func proposed(to shard: ShardMachine, at index: LogIndex)

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect?
}

/// The place of an entry in a shard's log.
public struct EntryMoment: Sendable {
  public var position: LogPosition
  /// The shard's logical time, with this entry.
  public var timeMs: UInt64

  /// The sequence of the first record that the entry puts into a feed.
  var sequence: UInt64 { ChangeRecord.sequence(at: position.index) }
}

extension ShardEntry {
  public static var isForeseen: Bool { false }
  public static var usesReserve: Bool { false }
  public var sizeHint: Int { 64 }
  public func proposed(to shard: ShardMachine, at index: LogIndex) {}
}
