public import Bytes
public import Messages
import Store

/// A log entry about an archive. Like those of transactions it names no version: the catalog's release admits the first one.
public protocol ArchiveEntry: ShardEntry {}

extension ArchiveEntry {
  public static var changesItems: Bool { false }
  public static var isForeseen: Bool { true }
}

/// Starts, closes or stops a table's archive. An order that is older than the shard's state has no effect.
extension ArchiveOrder: ArchiveEntry {
  public static var kind: UInt8 { 80 }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    guard shard.archive.isNew(self) else { return nil }
    shard.changeArchive(of: table) { feed in
      if feed.archive?.number == number {
        feed.archive?.duty = duty
      } else {
        feed.archive = ArchiveProgress(
          id: id, number: number, duty: duty, start: feed.archiveEnd, startBytes: feed.endBytes)
      }
    }
    return nil
  }
}

/// Moves the archive's cursor over changes whose object is durable and was read back (TRAPS 40).
///
/// ```
/// table (u32) | number of the archive | after | through | bytes of the feed | weight (all varint)
/// ```
public struct ArchiveAdvance: ArchiveEntry {
  public static let kind: UInt8 = 81
  public static let usesReserve: Bool = true

  public var table: TableID
  public var number: UInt64
  public var after: UInt64
  public var through: UInt64
  /// What the feed's records up to `through` weigh.
  public var feedBytes: UInt64
  /// What the object costs a restore, in bytes.
  public var weight: UInt64

  public init(table: TableID, number: UInt64, after: UInt64, through: UInt64, feedBytes: UInt64, weight: UInt64) {
    self.table = table
    self.number = number
    self.after = after
    self.through = through
    self.feedBytes = feedBytes
    self.weight = weight
  }

  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    for value: UInt64 in [number, after, through, feedBytes, weight] { writer.varint(value) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(
      table: reader.table(), number: reader.varint(), after: reader.varint(), through: reader.varint(),
      feedBytes: reader.varint(), weight: reader.varint())
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    guard let old: ArchiveProgress = shard.archive.progress(of: table, number: number), after <= old.cursor,
      old.cursor < through
    else { return nil }
    shard.changeArchive(of: table) { feed in
      feed.archive?.cursor = through
      feed.archive?.cursorBytes = feedBytes
      feed.archive?.bytesSinceBase += weight
    }
    return nil
  }
}

/// Records a complete base. One that began before a gap has no effect (TRAPS 44). Neither has one of a closed
/// shard: its children may need the old images for their own.
///
/// ```
/// table (u32) | number of the archive (varint) | base
/// ```
public struct ArchiveBaseDone: ArchiveEntry {
  public static let kind: UInt8 = 82

  public var table: TableID
  public var number: UInt64
  public var base: ArchiveBase

  public init(table: TableID, number: UInt64, base: ArchiveBase) {
    self.table = table
    self.number = number
    self.base = base
  }

  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.varint(number)
    base.encode(into: &writer)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(table: reader.table(), number: reader.varint(), base: ArchiveBase(from: &reader))
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    guard let old: ArchiveProgress = shard.archive.progress(of: table, number: number),
      !shard.isClosed,
      // An idle child replaces its parent's base at the same place.
      old.newestBase.map({ base.since > $0.since || base.since == $0.since && shard.splitting.parent != nil })
        ?? (base.since == old.start)
    else { return nil }
    shard.changeArchive(of: table) { feed in
      feed.archive?.firstBase = old.firstBase ?? base
      feed.archive?.newestBase = base
      feed.archive?.bytesSinceBase = 0
    }
    return nil
  }
}

/// Gives up the changes that the object store has not taken, and begins a new chain (TRAPS 45).
///
/// ```
/// table (u32) | number of the archive (varint)
/// ```
public struct ArchiveGap: ArchiveEntry {
  public static let kind: UInt8 = 83
  public static let usesReserve: Bool = true

  public var table: TableID
  public var number: UInt64

  public init(table: TableID, number: UInt64) {
    self.table = table
    self.number = number
  }

  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.varint(number)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(table: reader.table(), number: reader.varint())
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    guard let old: ArchiveProgress = shard.archive.progress(of: table, number: number),
      old.cursor < shard.feedEnd(of: table), !shard.isClosed
    else { return nil }
    shard.changeArchive(of: table) { feed in
      feed.archive = ArchiveProgress(
        id: old.id, number: number, duty: old.duty, start: feed.end, startBytes: feed.endBytes)
    }
    return nil
  }
}

extension ShardMachine {
  fileprivate func changeArchive(of id: TableID, _ body: (inout FeedState) -> Void) {
    guard let table: ServedTable = tables[id] else { return }
    let before: UInt64 = table.spare
    body(&table.feed)
    archive.revision += 1
    table.followReaders()
    tables.list(table)
    store.requireFormat(StoreFormat.archives)
    keep(table)
    remove(table, after: before, through: table.spare)
  }
}
