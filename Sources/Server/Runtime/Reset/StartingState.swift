import Bytes
import Catalog
import Items
internal import OS

/// The tables and items to which a reset returns.
struct StartingState: Sendable {
  struct Entry: Sendable {
    /// With the stored name, which tells the access key.
    var definition: TableDefinition
    var items: [EncodedItem]
  }

  var entries: [Entry]

  /// Nil while the file is empty. The file has no version, because it ends with the cluster.
  static func load(_ path: String) throws -> StartingState? {
    guard let bytes = try Files.read(path), !bytes.isEmpty else { return nil }
    var reader = ByteReader(bytes)
    let entries = try reader.array { (input) throws(MalformedBytes) in
      guard case .createTable(let definition, _, _) = try CatalogCommand(input.blob()) else {
        throw MalformedBytes("a baseline without a table's definition")
      }
      let items = try input.array { (input) throws(MalformedBytes) in EncodedItem(trusted: try input.blob()) }
      return Entry(definition: definition, items: items)
    }
    try reader.finish()
    return StartingState(entries: entries)
  }

  func save(_ path: String) throws {
    var writer = ByteWriter()
    writer.array(entries) { writer, entry in
      let noID = [UInt8](repeating: 0, count: 16)
      writer.blob(CatalogCommand.createTable(entry.definition, createdAtMs: 0, uniqueID: noID).encode())
      writer.array(entry.items) { $0.blob($1.bytes) }
    }
    try Files.replace(path, with: writer.bytes)
  }
}
