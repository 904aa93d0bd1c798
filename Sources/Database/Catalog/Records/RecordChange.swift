import Bytes
import Messages

/// Stores records together. Of two records with one name, the higher version stays.
public struct RecordChange: Equatable, Sendable {
  /// The raw values are stored.
  public enum Scope: UInt8, Sendable {
    /// Kept in this region.
    case local = 1
    /// Copied to all regions. A deleted record keeps its name and version, so that no region brings it back.
    case shared = 2
  }

  public var scope: Scope
  public var records: [CatalogRecord]
  /// The change is refused if the ``RecordSet/version`` is another one.
  public var expectedVersion: UInt64?

  public init(_ scope: Scope, _ records: [CatalogRecord], expectedVersion: UInt64? = nil) {
    self.scope = scope
    self.records = records
    self.expectedVersion = expectedVersion
  }

  func encode(into writer: inout ByteWriter) {
    writer.u8(scope.rawValue)
    writer.array(records) { $1.encode(into: &$0) }
    writer.optional(expectedVersion) { $0.varint($1) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    scope = try reader.stored("an unknown scope of records")
    records = try CatalogRecord.list(from: &reader)
    expectedVersion = try reader.optional { (input) throws(MalformedBytes) in try input.varint() }
  }
}
