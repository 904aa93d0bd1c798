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
        var json: JSONWriter = JSONWriter(capacity: 512)
        json.beginObject()
        write(node.overview(now: clock.now).hotPartitions, node.catalog, showsKeys: true, into: &json)
        json.endObject()
        completion(.json(json.bytes))
      }
    }
  }

  static func write(_ partitions: [HotPartition], _ catalog: Catalog?, showsKeys: Bool, into json: inout JSONWriter) {
    json.key("hotKeys")
    json.beginArray()
    for partition in partitions {
      let owner: Owner? = catalog.flatMap { Owner(of: partition.key.table, in: $0) }
      json.beginObject()
      json.key("table")
      json.string(owner?.table ?? "table \(partition.key.table.rawValue)")
      json.key("index")
      if let index: String = owner?.index { json.string(index) } else { json.null() }
      json.key("shard")
      json.integer(Int(partition.shard.rawValue))
      json.key("requestsPerSecond")
      json.integer(Int(clamping: partition.requestsPerSecond))
      json.key("percentOfShard")
      json.integer(Int(clamping: partition.percentOfShard))
      if showsKeys { write(partition.key, owner?.attributes ?? [], into: &json) }
      json.endObject()
    }
    json.endArray()
  }

  /// As the API writes a key. Empty on a node without the catalog, which does not know the attributes.
  private static func write(_ key: RowKey, _ attributes: [KeyAttribute], into json: inout JSONWriter) {
    var reader: ByteReader = ByteReader(key.bytes, in: RowKey.headerBytes..<key.bytes.count)
    json.key("key")
    json.beginObject()
    for attribute in attributes {
      guard let value: AttributeValue = try? KeyCodec.readPartition(attribute.type, from: &reader) else { break }
      json.key(attribute.name)
      json.attributeValue(value)
    }
    json.endObject()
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
