import Bytes
public import Catalog
public import Messages

/// A consistent state of a table: one place in the feed of each shard (TRAPS 42).
///
/// ```
/// from (varint) | until (varint) | parts (array): shard (u32), hashes (u64, u64), parents (array of u32), base,
/// position (varint), items (varint), bytes (varint), decided changes (array)
/// ```
public struct Cut: Equatable, Sendable {
  public struct Part: HashPart, Equatable, Sendable {
    public var shard: ShardID
    public var hashes: ClosedRange<UInt64>
    /// All its ancestors, the parent first. The base and the older changes may be theirs, with other hashes too (TRAPS 62).
    public var parents: [ShardID] = []
    public var base: ArchiveBase
    public var position: UInt64
    /// An estimate, unless the shard has not changed since a base of its own.
    public var size: TableSize
    /// Changes of transactions that were committed, and not yet applied in this shard (TRAPS 43).
    public var decided: [LockedChange]

    public init(
      shard: ShardID, hashes: ClosedRange<UInt64>, base: ArchiveBase, position: UInt64, decided: [LockedChange] = []
    ) {
      self.shard = shard
      self.hashes = hashes
      self.base = base
      self.position = position
      size = base.size
      self.decided = decided
    }

    /// A restore needs the changes from the start of the base up to here (TRAPS 44).
    public var neededThrough: UInt64 { max(position, base.through) }

    /// The shards whose feeds make its chain, oldest first.
    var lineage: [ShardID] { parents.reversed() + [shard] }
  }

  /// The table had this state at least from `fromMs` until `untilMs`.
  public var fromMs: UInt64
  public var untilMs: UInt64
  /// Ascending by hash.
  public var parts: [Part]

  public init(fromMs: UInt64, untilMs: UInt64, parts: [Part]) {
    self.fromMs = fromMs
    self.untilMs = untilMs
    self.parts = parts
  }

  public var size: TableSize { parts.reduce(into: TableSize()) { $0 += $1.size } }

  func encode(into writer: inout ByteWriter) {
    writer.varint(fromMs)
    writer.varint(untilMs)
    writer.array(parts) { output, part in
      output.shard(part.shard)
      output.hashes(part.hashes)
      output.array(part.parents) { $0.shard($1) }
      part.base.encode(into: &output)
      output.varint(part.position)
      output.varint(part.size.rows)
      output.varint(part.size.bytes)
      output.array(part.decided) { $1.encode(into: &$0) }
    }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    fromMs = try reader.varint()
    untilMs = try reader.varint()
    parts = try reader.array { (input) throws(MalformedBytes) in try Part(from: &input) }
    guard parts.tilesAllHashes else { throw MalformedBytes("a cut does not cover all hashes") }
    // Readers add these up, and count on from them.
    let numberMax: UInt64 = UInt64(Int.max / (parts.count + 1))
    guard parts.allSatisfy({ max($0.neededThrough, $0.size.rows, $0.size.bytes) < numberMax }) else {
      throw MalformedBytes("a cut has an impossible size or position")
    }
  }
}

extension Cut.Part {
  fileprivate init(from reader: inout ByteReader) throws(MalformedBytes) {
    shard = try reader.shard()
    hashes = try reader.hashes()
    parents = try reader.array { (input) throws(MalformedBytes) in try input.shard() }
    base = try ArchiveBase(from: &reader)
    position = try reader.varint()
    size = try TableSize(rows: reader.varint(), bytes: reader.varint())
    decided = try reader.array { (input) throws(MalformedBytes) in try LockedChange(from: &input) }
  }
}

/// Cuts that were stored together, with the table's definition at that time.
///
/// ```
/// table (blob) | restorable since (varint) | cuts (array)
/// ```
public struct CutList: Sendable {
  public var table: Table
  /// The time of the first cut after the last gap (TRAPS 45).
  public var sinceMs: UInt64
  /// Oldest first; at least one.
  public var cuts: [Cut]

  public init(table: Table, sinceMs: UInt64, cuts: [Cut]) {
    precondition(!cuts.isEmpty, "A list has a cut.")
    self.table = table
    self.sinceMs = sinceMs
    self.cuts = cuts
  }

  func encode(into writer: inout ByteWriter) {
    writer.wholeTable(table)
    writer.varint(sinceMs)
    writer.array(cuts) { $1.encode(into: &$0) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.wholeTable()
    sinceMs = try reader.varint()
    cuts = try reader.array { (input) throws(MalformedBytes) in try Cut(from: &input) }
    guard !cuts.isEmpty else { throw MalformedBytes("a list has no cut") }
  }
}

/// A backup with the cut that it pins.
///
/// ```
/// backup | archive (string) | cut
/// ```
public struct Manifest: Sendable {
  public var backup: Backup
  public var archive: ArchiveID
  public var cut: Cut

  public init(backup: Backup, archive: ArchiveID, cut: Cut) {
    self.backup = backup
    self.backup.status = .available
    self.backup.itemCount = cut.size.rows
    self.backup.sizeBytes = cut.size.bytes
    self.archive = archive
    self.cut = cut
  }

  func encode(into writer: inout ByteWriter) {
    backup.encode(into: &writer)
    writer.string(archive.text)
    cut.encode(into: &writer)
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    backup = try Backup(from: &reader)
    archive = ArchiveID(try reader.string())
    cut = try Cut(from: &reader)
  }
}
