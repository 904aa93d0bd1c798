public import Bytes
public import Items

/// The key of an item's row in a shard's store.
///
/// ```
/// table id (u32) | hash (u64) | partition component | sort component
/// ```
/// Big-endian, so rows order by table, then by place in the hash space, then by sort key. The components are those of
/// ``KeyCodec``; the hash is XXH64 over table id and partition component, or that of ``FixedOrder``.
public struct RowKey: Hashable, Comparable, Sendable {
  public static let headerBytes = 12

  public var bytes: [UInt8]

  @inlinable public init(bytes: [UInt8]) { self.bytes = bytes }

  /// `sort` is nil for a table without a sort key.
  public init(table: TableID, partition: AttributeValue, sort: AttributeValue?) {
    self.init(table: table, partition: partition)
    if let sort { KeyCodec.appendSort(sort, to: &bytes) }
  }

  /// The prefix that all items of one partition share.
  public init(table: TableID, partition: AttributeValue) {
    self.init(unhashedOf: table, capacity: 88)
    KeyCodec.appendPartition(partition, to: &bytes)
    setHeader(table: table, hash: table < FixedOrder.firstTable ? nil : FixedOrder.hash([partition]))
  }

  /// Begins a key. The caller appends the partition components, and then calls ``setHeader(table:hash:)``.
  /// Until then the table id stands right before the components, because the hash covers both.
  package init(unhashedOf table: TableID, capacity: Int) {
    var writer = ByteWriter(capacity: capacity)
    writer.u64(0)
    writer.table(table)
    bytes = writer.bytes
  }

  /// - Parameter hash: nil: that of the key so far.
  package mutating func setHeader(table: TableID, hash: UInt64?) {
    bytes.withUnsafeMutableBytes { key in
      let hash = hash ?? Hash64.hash(UnsafeRawBufferPointer(rebasing: key[8...]))
      key.storeBytes(of: table.rawValue.bigEndian, as: UInt32.self)
      key.storeBytes(of: hash.bigEndian, toByteOffset: 4, as: UInt64.self)
    }
  }

  /// The first possible key of a table at or after `hash`.
  public init(table: TableID, hash: UInt64) {
    var writer = ByteWriter(capacity: Self.headerBytes)
    writer.table(table)
    writer.u64(hash)
    bytes = writer.bytes
  }

  public var table: TableID { bytes.withUnsafeBytes(Self.table(of:)) }

  public static func table(of key: UnsafeRawBufferPointer) -> TableID {
    precondition(key.count >= 4, "A row key begins with its table.")
    return TableID(UInt32(bigEndian: key.loadUnaligned(as: UInt32.self)))
  }

  /// The place in the hash space that picks the shard.
  public var hash: UInt64 { bytes.withUnsafeBytes(Self.hash(of:)) }

  public static func hash(of key: UnsafeRawBufferPointer) -> UInt64 {
    precondition(key.count >= Self.headerBytes, "A row key has a hash.")
    return UInt64(bigEndian: key.loadUnaligned(fromByteOffset: 4, as: UInt64.self))
  }

  /// The key of the same item in another table.
  public func moved(to table: TableID, _ type: KeyType) throws(MalformedBytes) -> RowKey {
    var reader = ByteReader(bytes, in: Self.headerBytes..<bytes.count)
    var key = RowKey(table: table, partition: try KeyCodec.readPartition(type, from: &reader))
    key.bytes += bytes[reader.position...]
    return key
  }

  @inlinable public static func < (left: RowKey, right: RowKey) -> Bool {
    left.bytes.lexicographicallyPrecedes(right.bytes)
  }

  /// The smallest byte string above every string that starts with `prefix`; nil if there is none.
  public static func end(ofPrefix prefix: [UInt8]) -> [UInt8]? {
    var end = prefix
    while let last = end.popLast() {
      if last < 0xFF {
        end.append(last + 1)
        return end
      }
    }
    return nil
  }
}
