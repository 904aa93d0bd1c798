internal import Environment
internal import Items
internal import SampleData

/// The requests of a key-value workload whose items have a shape of their own.
struct ShapedRequests: Sendable {
  private let table: String
  private let consistentRead: Bool
  private let maker: ItemMaker
  private let keyPlaces: [Int]
  private let groups: [[Int]]

  init(_ items: ShapedItems, _ settings: KeyValueSettings, seed: UInt64) {
    table = settings.table
    consistentRead = settings.consistentRead
    maker = items.maker(seed: seed)
    keyPlaces = items.keyPlaces
    groups = items.groups
  }

  func read(_ number: Int) -> WireCall {
    WireCall(
      "GetItem",
      body: body { writer in
        writer.key("Key")
        writer.item(key(number))
        if consistentRead { writer.member("ConsistentRead", true) }
      })
  }

  func put(_ number: Int, _ random: inout SeededRandom) -> WireCall {
    let item = maker.item(number, version: random.next())
    return WireCall(
      "PutItem",
      body: body { writer in
        writer.key("Item")
        writer.item(item)
      })
  }

  /// Gives a group of attributes new values; those that the item does not have then are removed.
  func update(_ number: Int, group: Int, _ random: inout SeededRandom) -> WireCall {
    let places = groups[group]
    let present = maker.elements(places, number, random.next())
    let names = places.map { maker.names[$0] }
    let absent = names.indices.filter { place in !present.contains { $0.name == Array(names[place].utf8) } }
    let set = names.indices.filter { !absent.contains($0) }
    var expression = set.isEmpty ? "" : "SET " + set.map { "#a\($0) = :v\($0)" }.joined(separator: ", ")
    if !absent.isEmpty { expression += " REMOVE " + absent.map { "#a\($0)" }.joined(separator: ", ") }
    return WireCall(
      "UpdateItem",
      body: body { writer in
        writer.key("Key")
        writer.item(key(number))
        writer.member("UpdateExpression", expression)
        writer.key("ExpressionAttributeNames")
        writer.beginObject()
        for (place, name) in names.enumerated() {
          writer.key(Array("#a\(place)".utf8))
          writer.string(name)
        }
        writer.endObject()
        guard !set.isEmpty else { return }
        writer.key("ExpressionAttributeValues")
        writer.item(
          AttributeMap(zip(set, present).map { AttributeMap.Element(name: Array(":v\($0)".utf8), value: $1.value) }))
      })
  }

  func scan(after number: Int, count: Int) -> WireCall {
    WireCall(
      "Scan",
      body: body { writer in
        writer.key("ExclusiveStartKey")
        writer.item(key(number))
        writer.member("Limit", count)
        if consistentRead { writer.member("ConsistentRead", true) }
      })
  }

  func appendRow(_ number: Int, to body: inout [UInt8]) { RISRequests.appendPutRequest(maker.item(number), to: &body) }

  private func key(_ number: Int) -> AttributeMap { AttributeMap(maker.elements(keyPlaces, number, 0)) }

  private func body(_ members: (inout JSONWriter) -> Void) -> [UInt8] {
    var writer = JSONWriter(capacity: 512)
    writer.beginObject()
    writer.member("TableName", table)
    members(&writer)
    writer.endObject()
    return writer.bytes
  }
}
