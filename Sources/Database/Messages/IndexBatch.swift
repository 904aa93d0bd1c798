public import Bytes
public import Items

/// Changes of the rows that one shard holds of a global index, in the order of the source's feed.
///
/// The shard keeps the highest sequence that it applied for each source and index. A batch that says it follows on a
/// higher one is refused, because changes are missing before it; what it repeats is ignored. So a batch that was delayed
/// beyond a change of leaders does no harm, however often and late it comes.
public struct IndexBatch: Equatable, Sendable {
  /// What one item's change does to the rows of this shard. On a move within the shard the put comes first.
  public struct Change: Equatable, Sendable {
    /// Of the change in the source's feed; ascending.
    public var sequence: UInt64
    /// Slices, so that a decoded batch shares the bytes of its frame or entry. An empty key stands for none.
    public private(set) var putKey: ArraySlice<UInt8> = []
    public private(set) var putItem: ArraySlice<UInt8> = []
    public private(set) var deleteKey: ArraySlice<UInt8> = []

    public init(sequence: UInt64, put: Row? = nil, delete: RowKey? = nil) {
      self.sequence = sequence
      self.put = put
      self.delete = delete
    }

    public var put: Row? {
      get { putKey.isEmpty ? nil : Row(key: RowKey(bytes: Array(putKey)), item: EncodedItem(trusted: Array(putItem))) }
      set {
        putKey = newValue?.key.bytes[...] ?? []
        putItem = newValue?.item.bytes[...] ?? []
      }
    }

    public var delete: RowKey? {
      get { deleteKey.isEmpty ? nil : RowKey(bytes: Array(deleteKey)) }
      set { deleteKey = newValue?.bytes[...] ?? [] }
    }

    fileprivate func encodeRows(into writer: inout ByteWriter) {
      writer.bool(!putKey.isEmpty)
      if !putKey.isEmpty {
        writer.slice(putKey)
        writer.slice(putItem)
      }
      writer.bool(!deleteKey.isEmpty)
      if !deleteKey.isEmpty { writer.slice(deleteKey) }
    }

    fileprivate init(sequence: UInt64, rowsFrom reader: inout ByteReader) throws(MalformedBytes) {
      self.sequence = sequence
      if try reader.bool() {
        putKey = try reader.slice(bytesMin: RowKey.headerBytes)
        putItem = try reader.slice(bytesMin: 0)
      }
      if try reader.bool() { deleteKey = try reader.slice(bytesMin: RowKey.headerBytes) }
    }
  }

  public struct Row: Equatable, Sendable {
    public var key: RowKey
    public var item: EncodedItem

    public init(key: RowKey, item: EncodedItem) {
      self.key = key
      self.item = item
    }
  }

  /// Marked if the batch is of a delete lane (``ShardID/ofDeleteLane``).
  public var source: ShardID
  public var index: TableID
  /// The change before the first one of the batch, for the same shard and index; 0 if there was none.
  public var predecessor: UInt64
  /// At least one.
  public var changes: [Change]

  public init(source: ShardID, index: TableID, predecessor: UInt64, changes: [Change]) {
    self.source = source
    self.index = index
    self.predecessor = predecessor
    self.changes = changes
  }

  public var last: UInt64 { changes.last?.sequence ?? predecessor }

  /// ```
  /// source (u32) | index (u32) | predecessor (varint) | changes (array): sequence above the one before (varint) |
  /// put? key (blob), item (blob) | delete? key (blob)
  /// ```
  public func encode(into writer: inout ByteWriter) {
    writer.shard(source)
    writer.table(index)
    writer.varint(predecessor)
    var before = predecessor
    writer.array(changes) { writer, change in
      writer.varint(change.sequence - before)
      before = change.sequence
      change.encodeRows(into: &writer)
    }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    source = try reader.shard()
    index = try reader.table()
    predecessor = try reader.varint()
    var before = predecessor
    changes = try reader.array { (input) throws(MalformedBytes) in
      let (sequence, overflows) = before.addingReportingOverflow(try input.varint())
      guard !overflows else { throw MalformedBytes("an index batch's sequence is too high") }
      before = sequence
      return try Change(sequence: sequence, rowsFrom: &input)
    }
  }
}

extension ByteWriter {
  fileprivate mutating func slice(_ blob: ArraySlice<UInt8>) {
    count(blob.count)
    blob.withUnsafeBytes { raw($0) }
  }
}

extension ByteReader {
  fileprivate mutating func slice(bytesMin: Int) throws(MalformedBytes) -> ArraySlice<UInt8> {
    let start = try skip(count())
    guard position - start >= bytesMin else { throw MalformedBytes("a row key is too short") }
    return bytes[start..<position]
  }
}

/// Two shards can have a second lane between them, for the deletes of rows that move. Each end records that lane's progress
/// under the other end's id, with the highest bit set. No shard has so high an id.
extension ShardID {
  private static let deleteLaneBit: UInt32 = 1 << 31

  public var ofDeleteLane: ShardID { ShardID(rawValue | Self.deleteLaneBit) }

  public var isOfDeleteLane: Bool { rawValue & Self.deleteLaneBit != 0 }

  /// The shard itself, whichever lane this id stands for.
  public var withoutLane: ShardID { ShardID(rawValue & ~Self.deleteLaneBit) }
}
