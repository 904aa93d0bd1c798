public import Bytes

/// Asks a closed shard what it has yet to store, and tells it which archives have ended. The answer is ``UnstoredTables``.
public struct ProbeParent: FeatureRequest {
  public static let tag: UInt8 = 160
  public static let traits: RequestTraits = [.readOnly, .forService, .outlivesSplit]

  public var orders: [ArchiveOrder]

  public init(orders: [ArchiveOrder]) { self.orders = orders }

  public func encode(into writer: inout ByteWriter) { writer.array(orders) { $1.encode(into: &$0) } }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    orders = try reader.array { (input) throws(MalformedBytes) in try ArchiveOrder(from: &input) }
  }
}

/// The tables of a closed shard whose last changes are not in the object store. The list never grows.
public struct UnstoredTables: FeatureAnswer {
  public var tables: [TableID]

  public init(tables: [TableID]) { self.tables = tables }

  public func encode(into writer: inout ByteWriter) { writer.array(tables) { $0.table($1) } }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    tables = try reader.array { (input) throws(MalformedBytes) in try input.table() }
  }
}
