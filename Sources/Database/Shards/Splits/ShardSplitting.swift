internal import Bytes
internal import Environment
public import Messages
public import Raft
internal import Store

/// How far a shard is on its way to being replaced by two children.
public enum SplitStage: UInt8, Comparable, Sendable {
  case open
  /// The leader begins and prepares no transaction, so that the open ones end.
  case draining
  /// The leader has proposed to close the shard.
  case closing
  /// The shard is closed and takes no entry but its release. So its children follow from its state.
  case frozen
  /// Its feeds go on to their ends, and it follows the tables' settings.
  case released
  /// Its items are gone.
  case emptied

  public static func < (left: SplitStage, right: SplitStage) -> Bool { left.rawValue < right.rawValue }
}

/// What a shard knows of its own split. One row holds it.
///
/// ```
/// newest abandoned split (u32) | parent? (u32) | closure? (the entry, index, term (varints), stage (u8))
/// ```
public final class ShardSplitting: ShardFeature {
  public struct Closure: Sendable {
    public var entry: CloseShard
    /// The children's logs begin behind it (TRAPS 50).
    public var position: LogPosition
  }

  private unowned let shard: ShardMachine
  /// The shard never closes for a split whose first child has this id or a lower one.
  public private(set) var abandonedThrough = ShardID(0)
  /// Nil for one of a region's first shards.
  public private(set) var parent: ShardID?
  public private(set) var closure: Closure?

  init(_ shard: ShardMachine) { self.shard = shard }

  /// The phase that the applied log gives the split, but never `retired`.
  public func phase(of split: ShardSplit) -> ShardSplit.Phase {
    if split.firstChild <= abandonedThrough { return .abandoned }
    guard closure?.entry.split.firstChild == split.firstChild else { return .preparing }
    return shard.stage == .frozen ? .closed : .released
  }

  /// Whether a lock or a record is in the log. A shard closes only without them (TRAPS 57).
  public var hasOpenTransactions: Bool {
    #if GANTRY_PLANTS
      if Plants.planted == .splitWithOpenTransactions { return false }
    #endif
    return !shard.locks.isEmpty || shard.transactions.count > 0 || !shard.transactions.proposed.isEmpty
  }

  /// Whether the items of a released shard may go.
  public var mayEmpty: Bool { shard.stage == .released }

  /// Whether no reader needs anything of a closed shard any more (TRAPS 65).
  public var isSpent: Bool {
    shard.stage == .emptied && shard.tables.withStreams.isEmpty
      && shard.tables.all.allSatisfy { $0.spare >= $0.feed.end }
  }

  /// For the leader of an open shard.
  public func drain(_ isOn: Bool) {
    if shard.stage <= .draining { shard.stage = isOn ? .draining : .open }
  }

  func stepDown() {
    if !shard.isClosed { shard.stage = .open }
  }

  // MARK: What entries do

  func close(_ entry: CloseShard, at moment: EntryMoment) {
    closure = Closure(entry: entry, position: moment.position)
    shard.range = nil
    shard.store.delete(StateRow.range.bytes)
    for table in shard.tables.all where table.keepsFeed || table.hasVersions {
      #if GANTRY_PLANTS
        if Plants.planted == .parentStreamNeverEnds { continue }
      #endif
      table.feed.follow(nil, at: moment.sequence, timeMs: max(entry.atMs, moment.timeMs))
      shard.keep(table)
    }
    reach(.frozen)
  }

  func abandon(_ firstChild: ShardID) {
    abandonedThrough = max(abandonedThrough, firstChild)
    keep()
  }

  /// The children go on with the copies for indexes and regions.
  func release() {
    guard shard.stage == .frozen else { return }
    for table in shard.tables.all where !table.isPlain {
      table.feed.endFillings()
      shard.keep(table)
    }
    shard.indexRows.noteFilling()
    reach(.released)
  }

  func empty() -> ShardMachine.Effect? {
    guard shard.stage == .released else { return nil }
    let before = shard.rowRanges
    reach(.emptied)
    let kept = Set(shard.rowRanges.map(\.lower))
    return .removeRows(before.filter { !kept.contains($0.lower) })
  }

  private func reach(_ stage: SplitStage) {
    shard.stage = stage
    keep()
  }

  // MARK: The row

  static let row: StateRow.Kind? = .split
  private static let key = StateRow.key(.split, .shardState).bytes

  private func keep() {
    shard.store.requireFormat(StoreFormat.splits)
    shard.store.put(Self.key, encode(parent: parent, closure))
  }

  func row(forChildOf parent: ShardID) -> StoreCopy.Row { (Self.key, encode(parent: parent, nil)) }

  private func encode(parent: ShardID?, _ closure: Closure?) -> [UInt8] {
    var writer = ByteWriter()
    writer.shard(abandonedThrough)
    writer.optional(parent) { $0.shard($1) }
    writer.optional(closure) {
      $1.entry.encode(into: &$0)
      $0.varint($1.position.index)
      $0.varint($1.position.term)
      $0.u8(shard.stage.rawValue)
    }
    return writer.bytes
  }

  func restore(_ id: TableID, _ key: RowKey, _ value: [UInt8]) throws(MalformedBytes) {
    shard.store.requireFormat(StoreFormat.splits)
    var reader = ByteReader(value)
    abandonedThrough = try reader.shard()
    parent = try reader.optional { (input) throws(MalformedBytes) in try input.shard() }
    guard try reader.bool() else { return }
    closure = try Closure(
      entry: CloseShard(from: &reader), position: LogPosition(index: reader.varint(), term: reader.varint()))
    guard let stage = SplitStage(rawValue: try reader.u8()) else { throw MalformedBytes("an unknown stage of a split") }
    shard.stage = stage
  }
}
