public import Bytes
public import Items
public import Messages

/// What an entry of a shard's log says. Followers only carry it out: the leader has decided everything.
///
/// ```
/// kind (u8) | fields
/// 1 put:       row key (blob), item (blob)
/// 2 delete:    row key (blob)
/// 20 version:  time (u64), row key (blob), item? (blob)
/// ```
/// All other kinds belong to features (``ShardEntry``).
public enum ShardCommand: Sendable {
  case put(RowKey, EncodedItem)
  case delete(RowKey)
  /// A put, or a delete, of an item with replicas in other regions, at that hybrid time (``ItemVersion``).
  case version(RowKey, EncodedItem?, time: UInt64)
  case entry(any ShardEntry)

  /// The commands of features.
  private static let entries: [any ShardEntry.Type] =
    [
      ConfigureTable.self, DropTable.self, OwnHashes.self,
      IndexBatch.self, FeedAdvance.self, BackfillSlice.self, StartDeleteLanes.self, DeepenDeleteLanes.self,
      StreamTrim.self, DropKeepingStreams.self, Expiry.self, FillExpiryIndex.self, SetTime.self,
      RegionBatch.self, RegionAdvance.self, RegionCopy.self, RaiseClock.self, ForgottenTraces.self, RefillRegion.self,
      CloseTable.self,
      ArchiveOrder.self, ArchiveAdvance.self, ArchiveBaseDone.self, ArchiveGap.self,
      ChecksumOrder.self, RangeSumOrder.self,
      LoadItems.self,
      CloseShard.self, SplitStep.self,
    ] + transactionEntries

  private static let entriesByKind: [(any ShardEntry.Type)?] = {
    var types = [(any ShardEntry.Type)?](repeating: nil, count: 256)
    for type in entries {
      precondition(types[Int(type.kind)] == nil, "Two commands of shards have the kind \(type.kind).")
      types[Int(type.kind)] = type
    }
    return types
  }()

  /// ``ShardEntry/usesReserve`` of the command that begins with this byte.
  public static func usesReserve(kind: UInt8) -> Bool { entriesByKind[Int(kind)]?.usesReserve ?? false }

  private enum Kind {
    static let put: UInt8 = 1, delete: UInt8 = 2, version: UInt8 = 20
  }

  public func encode() -> [UInt8] {
    var writer = ByteWriter(capacity: sizeHint)
    encode(into: &writer)
    return writer.bytes
  }

  public func encode(into writer: inout ByteWriter) {
    switch self {
    case .put(let key, let item):
      writer.u8(Kind.put)
      writer.rowKey(key)
      writer.item(item)
    case .delete(let key):
      writer.u8(Kind.delete)
      writer.rowKey(key)
    case .version(let key, let item, let time):
      writer.u8(Kind.version)
      writer.u64(time)
      writer.rowKey(key)
      writer.optional(item) { $0.item($1) }
    case .entry(let entry):
      writer.u8(type(of: entry).kind)
      entry.encode(into: &writer)
    }
  }

  /// Decodes `bytes` from `start` to the end.
  public init(_ bytes: [UInt8], from start: Int = 0) throws(MalformedBytes) {
    var reader = ByteReader(bytes, in: start..<bytes.count)
    switch try reader.u8() {
    case Kind.put:
      let key = try reader.rowKey()
      self = .put(key, try reader.item())
    case Kind.delete: self = .delete(try reader.rowKey())
    case Kind.version:
      let time = try reader.u64()
      let key = try reader.rowKey()
      let item = try reader.optional { (input) throws(MalformedBytes) in try input.item() }
      self = .version(key, item, time: time)
    case let kind:
      guard let type = Self.entriesByKind[Int(kind)] else { throw MalformedBytes("an unknown shard command") }
      self = .entry(try type.init(from: &reader))
    }
    try reader.finish()
  }

  /// Where the key and the item of a put lie in `bytes`. Nil for other commands and for malformed ones.
  static func partsOfPut(_ bytes: [UInt8], from start: Int) -> (key: Range<Int>, item: Range<Int>)? {
    var reader: ByteReader = ByteReader(bytes, in: start..<bytes.count)
    do throws(MalformedBytes) {
      guard try reader.u8() == Kind.put else { return nil }
      let key: Range<Int> = try reader.skip(reader.count())..<reader.position
      let item: Range<Int> = try reader.skip(reader.count())..<reader.position
      return key.count >= RowKey.headerBytes ? (key, item) : nil
    } catch {
      return nil
    }
  }

  /// The hybrid time of a versioned write; nil for other commands.
  public var time: UInt64? {
    if case .version(_, _, let time) = self { return time }
    return nil
  }

  /// Whether it can change items or rows of indexes.
  public var changesItems: Bool {
    if case .entry(let entry) = self { return type(of: entry).changesItems }
    return true
  }

  /// Whether the leader that proposes it knows what becomes of items and their versions.
  var isForeseen: Bool {
    if case .entry(let entry) = self { return type(of: entry).isForeseen }
    return true
  }

  /// A generous estimate of the encoded size in bytes.
  public var sizeHint: Int {
    switch self {
    case .put(let key, let item): key.bytes.count + item.bytes.count + 16
    case .delete: 64
    case .version(let key, let item, _): key.bytes.count + (item?.bytes.count ?? 0) + 32
    case .entry(let entry): entry.sizeHint
    }
  }
}
