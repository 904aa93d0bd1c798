public import Bytes
public import Items

/// Puts many items into a table that is being restored or imported. The request is its own log entry.
///
/// ```
/// table id (u32) | settings version (varint) | rows (array of: row key | item)
/// ```
public struct LoadItems: FeatureRequest {
  public struct Row: Sendable {
    public var key: RowKey
    public var item: EncodedItem

    public init(key: RowKey, item: EncodedItem) {
      self.key = key
      self.item = item
    }

    public var byteCount: Int { key.bytes.count + item.bytes.count }
  }

  public static let tag: UInt8 = 100
  public static let traits: RequestTraits = [.stamped, .needsRoom, .changesItems]

  public var table: TableID
  /// A shard with other settings refuses the rows. The settings change before clients get the table, so a job that was
  /// paused and replaced cannot overwrite what they write.
  public var settingsVersion: UInt64
  /// All of one shard.
  public var rows: [Row]

  public init(table: TableID, settingsVersion: UInt64, rows: [Row]) {
    self.table = table
    self.settingsVersion = settingsVersion
    self.rows = rows
  }

  public var bytesCarried: Int { rows.reduce(0) { $0 + $1.byteCount } }

  /// A job sends one without rows to fence its earlier writes. That must work on a full disk too.
  public var needsRoom: Bool { !rows.isEmpty }

  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.varint(settingsVersion)
    writer.array(rows) {
      $0.rowKey($1.key)
      $0.item($1.item)
    }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    settingsVersion = try reader.varint()
    rows = try reader.array { (input) throws(MalformedBytes) in try Row(key: input.rowKey(), item: input.item()) }
  }
}
