internal import Bytes
package import FHIRModel
package import Items
package import PostgreSQL

/// The search rows of some resources, in the binary form of `COPY`.
///
/// They are written after their commit is durable. So no resource may fail here, or give a row that PostgreSQL refuses.
package struct SearchRows: Sendable {
  private static let header = Array("PGCOPY\n".utf8) + [0xFF, 0x0D, 0x0A] + [UInt8](repeating: 0, count: 9)
  private static let trailer: [UInt8] = [0xFF, 0xFF]
  private static let columnCount: Int16 = 8

  private var writer = ByteWriter()

  package init() {}

  package mutating func add(_ resource: JSONValue, key: ResourceKey, serial: Int) {
    guard let type = IndexedType.named[key.type], let root = FHIRNode(resource: resource) else { return }
    for (row, parameters) in ResourceValues(root, type: type).rows {
      writer.fixed(Self.columnCount)
      append(serial)
      append(parameters)
      append(row.value.scope)
      append(Int32(truncatingIfNeeded: row.item))
      append(SearchValue.shortened(row.value.key), after: row.space)
      append(row.value.high, after: row.space)
      append(row.value.text)
      append(row.value.detail)
    }
  }

  package func write(replacing serials: [Int], on connection: Connection) throws {
    if !serials.isEmpty {
      try connection.query("DELETE FROM search_values WHERE serial + 0 = ANY ($1::bigint[])", [.list(serials)])
    }
    if writer.count > 0 {
      try connection.copy("COPY search_values FROM STDIN (FORMAT binary)", Self.header + writer.bytes + Self.trailer)
    }
  }

  private mutating func append(_ number: some FixedWidthInteger) {
    writer.fixed(Int32(number.bitWidth / 8))
    writer.fixed(number)
  }

  private mutating func append(_ bytes: [UInt8]?, after space: [UInt8] = []) {
    guard let bytes else { return writer.fixed(Int32(-1)) }
    writer.fixed(Int32(space.count + bytes.count))
    writer.raw(space)
    writer.raw(bytes)
  }
}
