internal import Expressions
internal import Items
internal import PartiQL

typealias AttributeName = [UInt8]

/// The keys and indexes of a table.
struct TableDesign: Hashable, Sendable {
  /// The table itself, or an index.
  struct Source: Hashable, Sendable {
    let name: String?
    let isLocal: Bool
    let partition: [QueryKey]
    let sort: [QueryKey]
    /// Nil if it has all attributes.
    var included: [AttributeName]?

    var keys: [QueryKey] { partition + sort }
    var statementKeys: SourceKeys { SourceKeys(partition: partition[0], sort: sort.first) }

    func holds(_ item: AttributeMap) -> Bool { keys.allSatisfy { item[$0.name] != nil } }
    func hasKey(_ name: AttributeName) -> Bool { keys.contains { $0.name == name } }
  }

  var name: String
  let primary: Source
  var indexes: [Source]
  private let stream: JSONValue?

  /// - Parameter table: as `DescribeTable` gives it.
  init?(_ table: JSONValue) {
    func source(_ json: JSONValue, isLocal: Bool) -> Source? {
      func keys(_ role: String) -> [QueryKey] {
        json.list("KeySchema").filter { $0["KeyType"]?.text == role }.compactMap { key in
          let definition = table.list("AttributeDefinitions").first { $0["AttributeName"] == key["AttributeName"] }
          return KeyType(name: definition?["AttributeType"]?.bytes ?? []).map {
            QueryKey(name: key["AttributeName"]?.bytes ?? [], type: $0)
          }
        }
      }
      guard !keys("HASH").isEmpty else { return nil }
      let part = json["Projection"].flatMap { $0["ProjectionType"]?.text == "ALL" ? nil : $0 }
      return Source(
        name: json["IndexName"]?.text, isLocal: isLocal, partition: keys("HASH"), sort: keys("RANGE"),
        included: part?.list("NonKeyAttributes").compactMap(\.bytes))
    }
    guard let name = table["TableName"]?.text, let primary = source(table, isLocal: false) else { return nil }
    (self.name, self.primary) = (name, primary)
    indexes =
      table.list("GlobalSecondaryIndexes").compactMap { source($0, isLocal: false) }
      + table.list("LocalSecondaryIndexes").compactMap { source($0, isLocal: true) }
    stream = table["StreamSpecification"].flatMap { $0["StreamEnabled"]?.bool == true ? $0 : nil }
  }

  /// Of the table and its indexes.
  var keys: [QueryKey] { (primary.keys + indexes.flatMap(\.keys)).withoutRepeats }

  var declaredNames: [AttributeName] { keys.map(\.name) + indexes.flatMap { $0.included ?? [] } }

  func key(of item: AttributeMap) -> AttributeMap { AttributeMap(item.elements.filter { primary.hasKey($0.name) }) }

  /// The `CreateTable` request.
  var request: JSONValue {
    func schema(_ source: Source) -> JSONValue {
      .array(
        source.keys.map {
          .members(["AttributeName": .string($0.name), "KeyType": .text(source.sort.contains($0) ? "RANGE" : "HASH")])
        })
    }
    func described(_ index: Source) -> JSONValue {
      let type = index.included.map { $0.isEmpty ? "KEYS_ONLY" : "INCLUDE" } ?? "ALL"
      let projection = JSONValue(fields: [
        "ProjectionType": .text(type), "NonKeyAttributes": .unlessEmpty((index.included ?? []).map(JSONValue.string)),
      ])
      return .members(["IndexName": .text(index.name), "KeySchema": schema(index), "Projection": projection])
    }
    let definitions = keys.map {
      JSONValue.members(["AttributeName": .string($0.name), "AttributeType": .text("\($0.type.name)")])
    }
    return JSONValue(fields: [
      "TableName": .text(name), "AttributeDefinitions": .array(definitions), "KeySchema": schema(primary),
      "GlobalSecondaryIndexes": .unlessEmpty(indexes.filter { !$0.isLocal }.map(described)),
      "LocalSecondaryIndexes": .unlessEmpty(indexes.filter(\.isLocal).map(described)), "StreamSpecification": stream,
    ])
  }
}
