import Catalog
import Items
import Messages
import Testing

@testable import Runtime

/// Which shard holds an item, as operators ask for it.
@Suite struct LocationPageTests {
  private func catalog(_ type: KeyType) -> Catalog {
    var catalog = Catalog()
    _ = catalog.apply(.initialise(.initial(shards: 4, nodes: [NodeID(1)], replication: 1)))
    let key = KeySchema(partition: .init(name: Array("id".utf8), type: type))
    let definition = TableDefinition(name: "orders", key: key, attributes: key.attributes)
    _ = catalog.apply(.createTable(definition, createdAtMs: 0, uniqueID: [UInt8](repeating: 7, count: 16)))
    return catalog
  }

  private func ask(_ key: String, _ type: KeyType = .string, table: String = "orders") throws -> JSONValue {
    try JSONValue(parsing: LocationPage.answer(catalog(type), table: table, key: Array(key.utf8)))
  }

  @Test(arguments: [
    ("A-17", #"{"id":{"S":"A-17"},"at":{"N":"3"}}"#, KeyType.string, AttributeValue.text("A-17")),
    ("-4.50", #"{"id":{"N":"-4.5"}}"#, .number, .number(try! Number(parsing: Array("-4.5".utf8)))),
    ("AAE=", #"{"id":{"B":"AAE="}}"#, .binary, .binary([0, 1])),
  ])
  func theShardIsThatOfTheRow(text: String, json: String, type: KeyType, value: AttributeValue) throws {
    let catalog = catalog(type)
    let table = try #require(catalog.table(named: "orders"))
    let hash = RowKey(table: table.id, partition: value, sort: nil).hash
    for key in [text, json] {
      let answer = try ask(key, type)
      #expect(answer["result"]?.text == "found")
      #expect(answer["shard"]?.integer == catalog.shardMap.map { Int($0.shard(for: hash).id.rawValue) })
      #expect(answer["hash"]?.text.flatMap { UInt64($0, radix: 16) } == hash)
    }
  }

  @Test func whatCannotBeFoundIsExplainedWithoutTheKey() throws {
    let refused = [
      try ask("secret", .number), try ask(#"{"other":{"S":"secret"}}"#), try ask(#"{"id":{"N":"7"}}"#), try ask(""),
      try ask(#"{"id":"secret""#), try ask("secret", table: "none"),
    ]
    for answer in refused {
      #expect(answer["result"]?.text == "refused")
      #expect(answer["reason"]?.text?.contains("secret") == false)
    }
    let unknown = try JSONValue(parsing: LocationPage.answer(nil, table: "orders", key: [65]))
    #expect(unknown["result"]?.text == "unknown")
  }
}
