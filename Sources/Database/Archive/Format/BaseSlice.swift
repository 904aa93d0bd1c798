import Bytes
import Items
public import Messages

/// Consecutive items of a base. They become one object.
///
/// ```
/// to the end: row key (blob), item (blob)
/// ```
public struct BaseSlice: Sendable {
  private(set) var writer: ByteWriter = ByteWriter()
  /// Nil while it is empty.
  public private(set) var lastKey: [UInt8]?
  public private(set) var size: TableSize = TableSize()

  public init() {}

  public var byteCount: Int { writer.count }

  /// Keys must ascend.
  public mutating func add(key: [UInt8], item: [UInt8]) {
    writer.blob(key)
    writer.blob(item)
    lastKey = key
    size += TableSize(rows: 1, bytes: UInt64(EncodedItem(trusted: item).sizeBytes))
  }

  static func decode(_ reader: inout ByteReader) throws(MalformedBytes) -> [ArchivedRow] {
    var rows: [ArchivedRow] = []
    while !reader.isAtEnd { try rows.append(ArchivedRow(key: reader.blob(), item: reader.item())) }
    return rows
  }
}

/// An item with its row key.
struct ArchivedRow {
  var key: [UInt8]
  /// Nil if it was deleted.
  var item: EncodedItem?
  /// When it was changed; 0 for a row of a base.
  var timeMs: UInt64 = 0
}

/// An entry in the list of a base's slices.
///
/// ```
/// name (string) | last key (blob)
/// ```
struct SliceEntry: Sendable {
  var name: String
  var lastKey: [UInt8]

  static func encode(_ list: [SliceEntry], into writer: inout ByteWriter) {
    writer.array(list) {
      $0.string($1.name)
      $0.blob($1.lastKey)
    }
  }

  static func decode(_ reader: inout ByteReader) throws(MalformedBytes) -> [SliceEntry] {
    try reader.array { (input) throws(MalformedBytes) in try SliceEntry(name: input.string(), lastKey: input.blob()) }
  }
}
