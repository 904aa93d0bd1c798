public import Bytes
public import Messages

/// A table as it was at one cut, kept under a name.
///
/// ```
/// id (string) | name (string) | kind (u8) | status (u8) | table (blob) | created (u64) | items (varint) | bytes (varint)
/// ```
public struct Backup: Equatable, Sendable {
  /// The raw values are stored.
  public enum Kind: UInt8, Sendable {
    case user = 1
    /// Left by a table that was dropped while its recovery was on.
    case system = 2
  }

  /// The raw values are stored.
  public enum Status: UInt8, Sendable {
    case creating = 1
    case available = 2
  }

  /// The last part of its ARN (``id(createdAtMs:random:)``).
  public var id: String
  public var name: String
  public var kind: Kind
  public var status: Status
  /// The catalog's copy has no tags and no policies.
  public var table: Table
  public var createdAtMs: UInt64
  /// Estimates: changes of the last minute may not be counted.
  public var itemCount: UInt64 = 0
  public var sizeBytes: UInt64 = 0

  public static let systemRetentionMs: UInt64 = 35 * 86_400_000

  public init(id: String, name: String, kind: Kind, status: Status = .creating, table: Table, createdAtMs: UInt64) {
    self.id = id
    self.name = name
    self.kind = kind
    self.status = status
    self.table = table
    self.table.archive = nil
    self.createdAtMs = createdAtMs
  }

  public static func id(createdAtMs: UInt64, random: UInt32) -> String {
    "\(createdAtMs.digits(14, radix: 10))-\(UInt64(random).digits(8))"
  }

  /// Nil for a backup that stays until somebody deletes it.
  public var expiresAtMs: UInt64? { kind == .system ? createdAtMs + Self.systemRetentionMs : nil }

  public func isBeingMade(of table: TableID) -> Bool { status == .creating && self.table.id == table }

  public func encode(into writer: inout ByteWriter) {
    writer.string(id)
    writer.string(name)
    writer.u8(kind.rawValue)
    writer.u8(status.rawValue)
    writer.wholeTable(table)
    writer.u64(createdAtMs)
    writer.varint(itemCount)
    writer.varint(sizeBytes)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    try self.init(
      id: reader.string(), name: reader.string(), kind: reader.stored("an unknown kind of backup"),
      status: reader.stored("an unknown status of a backup"), table: reader.wholeTable(), createdAtMs: reader.u64())
    itemCount = try reader.varint()
    sizeBytes = try reader.varint()
  }
}

extension ByteWriter {
  public mutating func wholeTable(_ table: Table) { nested { table.encode(into: &$0) } }
}

extension ByteReader {
  public mutating func wholeTable() throws(MalformedBytes) -> Table {
    try nested { (input) throws(MalformedBytes) in try Table(from: &input) }
  }
}
