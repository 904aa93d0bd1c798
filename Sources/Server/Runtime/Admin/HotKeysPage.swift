import Bytes
import Catalog
import Environment
internal import HTTPServer
import Items
import Messages
import NIOCore
import Node

/// The partitions that a node is asked for most. `/status` has their tables, shards and rates. `POST /hot-keys` adds the
/// keys: it is a POST because monitors and web pages may not send one.
enum HotKeysPage {
  static func route(_ loop: any EventLoop, _ host: NIOLoopBound<NodeHost>, clock: any Clock) -> AdminServer.Route {
    AdminServer.Route(.post, "/hot-keys") { _, completion in
      loop.execute {
        let node: Node = host.value.node
        let keys = list(node.overview(now: clock.now).hotPartitions, node.catalog, showsKeys: true)
        completion(.json(JSONValue.members(["hotKeys": keys]).serialized))
      }
    }
  }

  static func list(_ partitions: [HotPartition], _ catalog: Catalog?, showsKeys: Bool) -> JSONValue {
    let entries = partitions.map { partition in
      let owner = catalog.flatMap { Owner(of: partition.key.table, in: $0) }
      return JSONValue(fields: [
        "table": .text(owner?.table ?? "table \(partition.key.table.rawValue)"), "index": .text(owner?.index),
        "shard": .integer(partition.shard.rawValue), "requestsPerSecond": .clamped(partition.requestsPerSecond),
        "percentOfShard": .clamped(partition.percentOfShard),
        "key": showsKeys ? shown(partition.key, owner?.attributes ?? []) : nil,
      ])
    }
    return .array(entries)
  }

  /// As the API writes a key. Empty on a node without the catalog, which does not know the attributes.
  private static func shown(_ key: RowKey, _ attributes: [KeyAttribute]) -> JSONValue {
    var reader: ByteReader = ByteReader(key.bytes, in: RowKey.headerBytes..<key.bytes.count)
    var json = JSONWriter()
    json.beginObject()
    for attribute in attributes {
      guard let value: AttributeValue = try? KeyCodec.readPartition(attribute.type, from: &reader) else { break }
      json.key(attribute.name)
      json.attributeValue(value)
    }
    json.endObject()
    return (try? JSONValue(parsing: json.bytes)) ?? .object([])
  }

  /// The table or index that rows belong to.
  private struct Owner {
    var table: String
    var index: String?
    var attributes: [KeyAttribute]

    init?(of id: TableID, in catalog: Catalog) {
      guard let found: Table = catalog.tables.first(where: { $0.id == id || $0.indexes.contains { $0.id == id } })
      else { return nil }
      let name: String? = found.indexes.first { $0.id == id }?.name
      (table, index) = (found.name, name)
      attributes = found.definition.indexes.first { $0.name == name }?.key.partition ?? [found.definition.key.partition]
    }
  }
}
