package import Expressions
package import Items
package import PartiQL

package typealias AttributeName = [UInt8]

/// The keys and indexes of a table, as loads, recordings and the analysis of calls know it.
package struct TableDesign: Hashable, Sendable {
  /// The table itself, or an index.
  package struct Source: Hashable, Sendable {
    /// Nil for the table.
    package let name: String?
    package let isLocal: Bool
    /// An index may have several attributes in each half of its key.
    package let partition: [QueryKey]
    package let sort: [QueryKey]
    /// Nil if it has all attributes.
    package var included: [AttributeName]?

    package var keys: [QueryKey] { partition + sort }
    package var isGlobalIndex: Bool { name != nil && !isLocal }
    /// Whether neither half of its key has several attributes.
    package var hasSimpleKey: Bool { partition.count == 1 && sort.count <= 1 }
    package var statementKeys: SourceKeys { SourceKeys(partition: partition[0], sort: sort.first) }
    /// Such as `id (S) and n (N)`.
    package var keyText: String { keys.map(\.text).joined(separator: " and ") }

    package func holds(_ item: AttributeMap) -> Bool { keys.allSatisfy { item[$0.name] != nil } }
    package func hasKey(_ name: AttributeName) -> Bool { keys.contains { $0.name == name } }
    package func hasKeys(of other: Source) -> Bool { partition == other.partition && sort == other.sort }
  }

  package var name: String
  package let primary: Source
  package var indexes: [Source]
  private let stream: JSONValue?

  /// Nil unless the table and each index have a partition key, and each key has a type.
  ///
  /// - Parameter table: a description, or a `CreateTable` request.
  package init?(_ table: JSONValue) {
    guard let primary = Source(table, of: table, isLocal: false) else { return nil }
    self.primary = primary
    name = table["TableName"]?.text ?? ""
    stream = table["StreamSpecification"].flatMap { $0["StreamEnabled"]?.bool == true ? $0 : nil }
    indexes = []
    for (list, isLocal) in [(table["GlobalSecondaryIndexes"], false), (table["LocalSecondaryIndexes"], true)] {
      for json in list?.elements ?? [] {
        guard let index = Source(json, of: table, isLocal: isLocal) else { return nil }
        indexes.append(index)
      }
    }
  }

  /// - Parameter index: nil for the table.
  package func source(_ index: String?) -> Source? { index == nil ? primary : indexes.first { $0.name == index } }

  /// Of the table and its indexes, each once.
  package var keys: [QueryKey] {
    var seen = Set<QueryKey>()
    return (primary.keys + indexes.flatMap(\.keys)).filter { seen.insert($0).inserted }
  }

  package var declaredNames: [AttributeName] { keys.map(\.name) + indexes.flatMap { $0.included ?? [] } }

  package func key(of item: AttributeMap) -> AttributeMap {
    AttributeMap(item.elements.filter { primary.hasKey($0.name) })
  }

  /// The `CreateTable` request.
  package var request: JSONValue {
    let definitions = keys.map {
      JSONValue.members(["AttributeName": .string($0.name), "AttributeType": .text("\($0.type.name)")])
    }
    return JSONValue(fields: [
      "TableName": .text(name), "AttributeDefinitions": .array(definitions), "KeySchema": primary.schema,
      "GlobalSecondaryIndexes": Self.list(indexes.filter { !$0.isLocal }.map(\.indexRequest)),
      "LocalSecondaryIndexes": Self.list(indexes.filter(\.isLocal).map(\.indexRequest)), "StreamSpecification": stream,
    ])
  }

  fileprivate static func list(_ elements: [JSONValue]) -> JSONValue? { elements.isEmpty ? nil : .array(elements) }
}

extension TableDesign.Source {
  fileprivate init?(_ json: JSONValue, of table: JSONValue, isLocal: Bool) {
    var partition: [QueryKey] = []
    var sort: [QueryKey] = []
    for element in json["KeySchema"]?.elements ?? [] {
      let definition = table["AttributeDefinitions"]?.elements?.first {
        $0["AttributeName"] == element["AttributeName"]
      }
      guard case .string(let name)? = element["AttributeName"], case .string(let type)? = definition?["AttributeType"],
        let key = KeyType(name: type).map({ QueryKey(name: name, type: $0) })
      else { return nil }
      if element["KeyType"]?.text == "HASH" { partition.append(key) } else { sort.append(key) }
    }
    guard !partition.isEmpty else { return nil }
    let part = json["Projection"].flatMap { $0["ProjectionType"]?.text == "ALL" ? nil : $0 }
    let included = part.map { ($0["NonKeyAttributes"]?.elements ?? []).map { Array(($0.text ?? "").utf8) } }
    self.init(name: json["IndexName"]?.text, isLocal: isLocal, partition: partition, sort: sort, included: included)
  }

  fileprivate var schema: JSONValue {
    .array(
      keys.map {
        .members(["AttributeName": .string($0.name), "KeyType": .text(sort.contains($0) ? "RANGE" : "HASH")])
      }
    )
  }

  fileprivate var indexRequest: JSONValue {
    let type = included.map { $0.isEmpty ? "KEYS_ONLY" : "INCLUDE" } ?? "ALL"
    let projection = JSONValue(fields: [
      "ProjectionType": .text(type), "NonKeyAttributes": TableDesign.list((included ?? []).map(JSONValue.string)),
    ])
    return .members(["IndexName": .text(name), "KeySchema": schema, "Projection": projection])
  }
}

extension QueryKey {
  /// Such as `id (S)`.
  package var text: String { "\(String(decoding: name, as: UTF8.self)) (\(type.name))" }
}
