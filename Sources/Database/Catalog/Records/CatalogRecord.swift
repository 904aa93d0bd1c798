public import Bytes
import Messages

/// Bytes that the metadata group keeps for coordinators, such as a sealed access key. Nodes do not interpret them.
public struct CatalogRecord: Equatable, Sendable {
  public var name: String
  public var version: UInt64
  /// Empty if the record is deleted.
  public var bytes: [UInt8]

  public init(name: String, version: UInt64, bytes: [UInt8]) {
    self.name = name
    self.version = version
    self.bytes = bytes
  }

  public var size: Int { name.utf8.count + bytes.count + MemoryLayout<UInt64>.size }

  /// A total order, so that all regions keep the same record in whatever order they get them.
  public func replaces(_ other: CatalogRecord?) -> Bool {
    guard let other else { return true }
    return version == other.version ? bytes.lexicographicallyPrecedes(other.bytes) : version > other.version
  }

  public func encode(into writer: inout ByteWriter) {
    writer.string(name)
    writer.varint(version)
    writer.blob(bytes)
  }

  public static func list(from reader: inout ByteReader) throws(MalformedBytes) -> [CatalogRecord] {
    try reader.array { (input) throws(MalformedBytes) in
      CatalogRecord(name: try input.string(), version: try input.varint(), bytes: try input.blob())
    }
  }
}
