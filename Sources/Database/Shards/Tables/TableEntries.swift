import Bytes
public import Catalog
public import Messages

/// Sets a table's settings from this entry on. It has no effect if the shard has the same or a higher version.
///
/// ```
/// table settings (blob)
/// ```
struct ConfigureTable: ShardEntry {
  static let kind: UInt8 = 3
  static let changesItems = true

  var settings: TableSettings

  func encode(into writer: inout ByteWriter) { writer.blob(settings.encode()) }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.configure(settings, at: moment)
  }
}

extension ConfigureTable {
  init(from reader: inout ByteReader) throws(MalformedBytes) { settings = try TableSettings(try reader.blob()) }
}

/// The shard serves the table no more.
///
/// ```
/// table id (u32)
/// ```
struct DropTable: ShardEntry {
  static let kind: UInt8 = 4
  static let changesItems = true

  var table: TableID

  func encode(into writer: inout ByteWriter) { writer.table(table) }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? { shard.drop(table) }
}

extension DropTable {
  init(from reader: inout ByteReader) throws(MalformedBytes) { table = try reader.table() }
}

/// Which hashes belong to the shard: an entry of its first leader.
///
/// ```
/// first and last hash (u64, u64)
/// ```
struct OwnHashes: ShardEntry {
  static let kind: UInt8 = 6
  static let changesItems = false

  var hashes: ClosedRange<UInt64>

  func encode(into writer: inout ByteWriter) {
    writer.u64(hashes.lowerBound)
    writer.u64(hashes.upperBound)
  }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    shard.own(hashes)
    return nil
  }
}

extension OwnHashes {
  init(from reader: inout ByteReader) throws(MalformedBytes) {
    let lower = try reader.u64()
    let upper = try reader.u64()
    guard lower <= upper else { throw MalformedBytes("a shard's range is empty") }
    hashes = lower...upper
  }
}

extension ShardCommand {
  public static func configure(_ settings: TableSettings) -> ShardCommand { .entry(ConfigureTable(settings: settings)) }

  public static func drop(_ table: TableID) -> ShardCommand { .entry(DropTable(table: table)) }

  public static func own(_ hashes: ClosedRange<UInt64>) -> ShardCommand { .entry(OwnHashes(hashes: hashes)) }
}
