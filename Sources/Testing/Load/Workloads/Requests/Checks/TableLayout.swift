internal import Expressions
internal import Items
internal import PartiQL

/// The keys of a table and of its indexes.
package struct TableLayout: Sendable {
  struct Keys: Equatable {
    /// An index may have several attributes in each half of its key.
    var partition: [QueryKey] = []
    var sort: [QueryKey] = []
    var isGlobalIndex = false

    var all: [QueryKey] { partition + sort }

    var forStatements: SourceKeys? {
      partition.count == 1 && sort.count <= 1 ? SourceKeys(partition: partition[0], sort: sort.first) : nil
    }
  }

  let name: String
  private(set) var keys = Keys()
  private(set) var indexes: [String: Keys] = [:]
  /// The global indexes that lack some attributes.
  private(set) var partialIndexes: Set<String> = []
  /// Whether every key has a type.
  private(set) var isComplete = true

  /// - Parameter table: a description, or a `CreateTable` request.
  init(_ table: JSONValue) {
    name = table["TableName"]?.text ?? ""
    keys = read(table, in: table)
    for (list, isGlobal) in [(table["GlobalSecondaryIndexes"], true), (table["LocalSecondaryIndexes"], false)] {
      for index in list?.elements ?? [] {
        var keys = read(index, in: table)
        keys.isGlobalIndex = isGlobal
        let name = index["IndexName"]?.text ?? ""
        indexes[name] = keys
        if isGlobal, index["Projection"]?["ProjectionType"]?.text != "ALL" { partialIndexes.insert(name) }
      }
    }
  }

  private mutating func read(_ owner: JSONValue, in table: JSONValue) -> Keys {
    var keys = Keys()
    let elements = owner["KeySchema"]?.elements ?? []
    for element in elements {
      let definition = table["AttributeDefinitions"]?.elements?.first {
        $0["AttributeName"] == element["AttributeName"]
      }
      guard case .string(let name)? = element["AttributeName"], case .string(let type)? = definition?["AttributeType"],
        let key = KeyType(name: type).map({ QueryKey(name: name, type: $0) })
      else { continue }
      if element["KeyType"]?.text == "HASH" { keys.partition.append(key) } else { keys.sort.append(key) }
    }
    isComplete = isComplete && !keys.partition.isEmpty && keys.all.count == elements.count
    return keys
  }
}

extension TableLayout.Keys: CustomStringConvertible {
  /// Such as `id (S) and n (N)`.
  var description: String { all.map(\.text).joined(separator: " and ") }
}

extension QueryKey {
  var text: String { "\(String(decoding: name, as: UTF8.self)) (\(type.name))" }
}
