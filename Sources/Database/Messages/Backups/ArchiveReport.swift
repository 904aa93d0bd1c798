public import Bytes
public import Items

/// What a transaction makes of an item that it has locked.
///
/// ```
/// row key (blob) | image? (blob)
/// ```
public struct LockedChange: Equatable, Sendable {
  public var key: RowKey
  /// Nil if the item is deleted.
  public var image: EncodedItem?

  public init(key: RowKey, image: EncodedItem?) {
    self.key = key
    self.image = image
  }

  public var byteCount: Int { key.bytes.count + (image?.bytes.count ?? 0) }

  public func encode(into writer: inout ByteWriter) {
    writer.rowKey(key)
    writer.optional(image) { $0.item($1) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    key = try reader.rowKey()
    image = try reader.optional { (input) throws(MalformedBytes) in try input.item() }
  }
}

/// Where the archived tables of one shard stand, as of one entry of its log.
public struct ArchiveReport: FeatureAnswer, Sendable {
  public struct Table: Sendable {
    public var id: TableID
    /// Nil if the shard has dropped the table.
    public var progress: ArchiveProgress?
    /// The newest record of the feed.
    public var end: UInt64
    /// When a client sent that change; nil if that is not known.
    public var changedAtMs: UInt64?
    public var hasLocks: Bool
    /// By the shard's last count, which may be a minute old; nil before the first.
    public var size: TableSize?

    public init(
      id: TableID, progress: ArchiveProgress?, end: UInt64, changedAtMs: UInt64?, hasLocks: Bool, size: TableSize?
    ) {
      self.size = size
      self.id = id
      self.progress = progress
      self.end = end
      self.changedAtMs = changedAtMs
      self.hasLocks = hasLocks
    }

    func encode(into writer: inout ByteWriter) {
      writer.table(id)
      writer.optional(progress) { $1.encode(into: &$0) }
      writer.varint(end)
      writer.optional(changedAtMs) { $0.varint($1) }
      writer.bool(hasLocks)
      writer.optional(size) { $1.encode(into: &$0) }
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
      try self.init(
        id: reader.table(),
        progress: reader.optional { (input) throws(MalformedBytes) in try ArchiveProgress(from: &input) },
        end: reader.varint(), changedAtMs: reader.optional { (input) throws(MalformedBytes) in try input.varint() },
        hasLocks: reader.bool(), size: reader.optional { (input) throws(MalformedBytes) in try TableSize(from: &input) }
      )
    }
  }

  public var hashes: ClosedRange<UInt64>
  /// Tables without an archive in this shard are left out.
  public var tables: [Table]
  /// The changes of prepared transactions in these tables (TRAPS 43).
  public var locked: [(owner: TransactionID, change: LockedChange)] = []
  /// The transactions whose record in this shard says "committed".
  public var committed: [TransactionID] = []

  public init(hashes: ClosedRange<UInt64>, tables: [Table]) {
    self.hashes = hashes
    self.tables = tables
  }

  public func encode(into writer: inout ByteWriter) {
    writer.hashes(hashes)
    writer.array(tables) { $1.encode(into: &$0) }
    writer.array(locked) {
      $1.owner.encode(into: &$0)
      $1.change.encode(into: &$0)
    }
    writer.array(committed) { $1.encode(into: &$0) }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    hashes = try reader.hashes()
    tables = try reader.array { (input) throws(MalformedBytes) in try Table(from: &input) }
    locked = try reader.array { (input) throws(MalformedBytes) in
      try (TransactionID(from: &input), LockedChange(from: &input))
    }
    committed = try reader.array { (input) throws(MalformedBytes) in try TransactionID(from: &input) }
  }
}

extension ByteWriter {
  public mutating func hashes(_ hashes: ClosedRange<UInt64>) {
    u64(hashes.lowerBound)
    u64(hashes.upperBound)
  }
}

extension ByteReader {
  public mutating func hashes() throws(MalformedBytes) -> ClosedRange<UInt64> {
    let (lower, upper): (UInt64, UInt64) = try (u64(), u64())
    guard lower <= upper else { throw MalformedBytes("a shard's range is empty") }
    return lower...upper
  }
}
