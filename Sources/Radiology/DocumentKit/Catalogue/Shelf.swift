internal import Items
internal import OS

/// One partition of a catalogue, or a part of one, with the type of its records.
package struct Shelf<Value: Codable & Sendable>: Sendable {
  package struct Row: Sendable {
    let shelf: Shelf
    package let name: String
    package let value: Value
    /// Bytes beside the record.
    package let attachment: [UInt8]
    /// Each write draws a new one.
    var version = DocumentContent.newID()

    package func with(_ change: (inout Value) throws -> Void) rethrows -> Row {
      var value = value
      try change(&value)
      return shelf.row(name, value, attachment: attachment)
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
        "attachment": attachment.isEmpty ? nil : .members(["B": .string(Base64.encode(attachment))]),
      ])
    }
  }

  let partition: String
  /// Begins the sort keys. A transaction within one partition is cheap, so shelves may share one.
  let prefix: String

  package init(_ partition: String, prefix: String = "") { (self.partition, self.prefix) = (partition, prefix) }

  /// A row that is not stored yet.
  package func row(_ name: String, _ value: Value, attachment: [UInt8] = []) -> Row {
    Row(shelf: self, name: name, value: value, attachment: attachment)
  }

  func key(_ name: String) -> JSONValue { .members(["PK": .attribute(partition), "SK": .attribute(prefix + name)]) }

  func row(from item: JSONValue) throws -> Row {
    func text(_ name: StaticString) -> String { item[name]?["S"]?.text ?? "" }
    guard text("format") == DocumentCatalogue.format,
      let value = try? JSONCoding.decode(Value.self, from: text("record").utf8)
    else {
      let kind = partition.split(separator: "/").prefix(2).joined(separator: "/")
      throw CommandError("an item in '\(kind)' of the catalogue is from a newer release or another program")
    }
    let name = String(decoding: text("SK").utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
    let attachment: [UInt8] =
      if case .string(let text)? = item["attachment"]?["B"] { try Base64.decode(text) } else { [] }
    return Row(shelf: self, name: name, value: value, attachment: attachment, version: text("version"))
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
