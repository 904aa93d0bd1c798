internal import Bytes
import Catalog
internal import HTTPServer
import Items
import Messages
import NIOCore
import Node

/// A node's `/locate`: `POST {"table": "orders", "key": "A-17"}` tells which shard holds the items of that partition.
///
/// `key` is the value of the partition key as text (a binary one in base64), or the whole key as the API writes it:
/// `{"id": {"S": "A-17"}}`, as text too. The answer's `result` is `found` with `shard` and `hash`, `refused` with a `reason`,
/// or `unknown` where this node holds no catalog. No answer and no log repeats the key.
enum LocationPage {
  static func route(_ loop: any EventLoop, _ host: NIOLoopBound<NodeHost>) -> AdminServer.Route {
    AdminServer.Route(.post, "/locate") { body, completion in
      guard let json = try? JSONValue(parsing: body), let table = json["table"]?.text, let key = json["key"]?.text
      else {
        return completion(.text("The request is malformed.\n", status: 400))
      }
      loop.execute { completion(.json(answer(host.value.node.catalog, table: table, key: Array(key.utf8)))) }
    }
  }

  static func answer(_ catalog: Catalog?, table name: String, key: [UInt8]) -> [UInt8] {
    guard let catalog, let map = catalog.shardMap else {
      return JSONValue.members(["result": .text("unknown")]).serialized
    }
    switch value(of: key, catalog.table(named: name), name) {
    case .success(let (table, value)):
      let hash = RowKey(table: table, partition: value).hash
      return JSONValue.members([
        "result": .text("found"), "shard": .integer(map.shard(for: hash).id.rawValue),
        "hash": .text(hash.digits(16)), "tableId": .integer(table.rawValue),
      ]).serialized
    case .failure(let refusal):
      return JSONValue.members(["result": .text("refused"), "reason": .text(refusal.reason)]).serialized
    }
  }

  private struct Refusal: Error { let reason: String }

  private static func value(
    of key: [UInt8], _ table: Table?, _ name: String
  ) -> Result<(TableID, AttributeValue), Refusal> {
    guard let table else { return .failure(Refusal(reason: "there is no table '\(name)'")) }
    let partition = table.definition.key.partition
    let value = key.first == UInt8(ascii: "{") ? attribute(partition, in: key) : attribute(partition.type, key)
    guard let value, KeyType(of: value) == partition.type else {
      let attribute = String(decoding: partition.name, as: UTF8.self)
      return .failure(
        Refusal(
          reason: "the key has no value of the type \(partition.type.name) for the partition key '\(attribute)'; "
            + "give the plain value, or JSON such as {\"\(attribute)\": {\"\(partition.type.name)\": \"…\"}}"))
    }
    return .success((table.id, value))
  }

  private static func attribute(_ type: KeyType, _ text: [UInt8]) -> AttributeValue? {
    if text.isEmpty { return nil }
    switch type {
    case .string: return .string(text)
    case .number: return (try? Number(parsing: text)).map { .number($0) }
    case .binary: return (try? Base64.decode(text)).map { .binary($0) }
    }
  }

  private static func attribute(_ partition: KeyAttribute, in key: [UInt8]) -> AttributeValue? {
    let item = try? JSONReader.read(key) { (reader) throws(ItemError) in try reader.readItem() }
    return (try? item?.decode())?[partition.name]
  }
}
