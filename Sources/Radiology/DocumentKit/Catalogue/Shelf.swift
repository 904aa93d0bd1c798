internal import Items
internal import OS

/// One partition of the catalogue, with the type of its records.
package struct Shelf<Value: Codable & Sendable>: Sendable {
  package struct Row: Sendable {
    let shelf: Shelf
    package let name: String
    package let value: Value
    /// Each write draws a new one.
    var version = DocumentContent.newID()

    package func with(_ change: (inout Value) throws -> Void) rethrows -> Row {
      var value = value
      try change(&value)
      return shelf.row(name, value)
    }

    /// - Parameter old: nil if the name must be free.
    package func replacing(_ old: Row?) -> CatalogueChange {
      CatalogueChange("Put", .members(["Item": item]), ifVersion: old?.version)
    }

    package var removal: CatalogueChange {
      CatalogueChange("Delete", .members(["Key": shelf.key(name)]), ifVersion: version)
    }

    var item: JSONValue {
      shelf.key(name).setting([
        "format": .attribute(DocumentCatalogue.format), "version": .attribute(version),
        "record": .attribute(JSONCoding.encode(value)),
      ])
    }
  }

  let partition: String

  package init(_ partition: String) { self.partition = partition }

  /// A row that is not stored yet.
  package func row(_ name: String, _ value: Value) -> Row { Row(shelf: self, name: name, value: value) }

  func key(_ name: String) -> JSONValue { .members(["PK": .attribute(partition), "SK": .attribute(name)]) }

  func row(from item: JSONValue) throws -> Row {
    func text(_ name: StaticString) -> String { item[name]?["S"]?.text ?? "" }
    guard text("format") == DocumentCatalogue.format,
      let value = try? JSONCoding.decode(Value.self, from: text("record").utf8)
    else { throw CommandError("an item in '\(partition)' of the catalogue is from a newer release or another program") }
    return Row(shelf: self, name: text("SK"), value: value, version: text("version"))
  }
}

/// A part of a transaction. It holds only if its row is still as it was read.
package struct CatalogueChange: Sendable {
  let kind: String
  let request: JSONValue

  fileprivate init(_ kind: String, _ request: JSONValue, ifVersion version: String?) {
    self.kind = kind
    self.request = request.setting([
      "ConditionExpression": .text(version == nil ? "attribute_not_exists(PK)" : "version = :v"),
      "ExpressionAttributeValues": version.map { .members([":v": .attribute($0)]) },
    ])
  }
}

extension JSONValue {
  static func attribute(_ text: String) -> JSONValue { .members(["S": .text(text)]) }
}
