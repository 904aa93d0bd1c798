internal import Items
internal import OS
internal import Tables

/// One partition of a catalogue, or a part of one, with the type of its records.
package struct Shelf<Value: Codable & Sendable>: Equatable, Sendable {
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
      CatalogueChange(.put(item: item), ifVersion: old?.version)
    }

    package var removal: CatalogueChange {
      CatalogueChange(.delete(key: shelf.key(name)), ifVersion: version)
    }

    var item: AttributeMap {
      var item = shelf.key(name)
      item[named: "format"] = .text(DocumentCatalogue.format)
      item[named: "version"] = .text(version)
      item[named: "record"] = .text(JSONCoding.encode(value))
      if !attachment.isEmpty { item[named: "attachment"] = .binary(attachment) }
      return item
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

  /// Lets a transaction hold only if this name is free.
  package func absence(of name: String) -> CatalogueChange { CatalogueChange(.check(key: key(name)), ifVersion: nil) }

  func key(_ name: String) -> AttributeMap {
    var key = AttributeMap()
    key[named: "PK"] = .text(partition)
    key[named: "SK"] = .text(prefix + name)
    return key
  }

  func row(from item: AttributeMap) throws -> Row {
    func text(_ name: String) -> String { item.string(named: name) ?? "" }
    guard text("format") == DocumentCatalogue.format,
      let value = try? JSONCoding.decode(Value.self, from: text("record").utf8)
    else {
      let kind = partition.split(separator: "/").prefix(2).joined(separator: "/")
      throw CommandError("an item in '\(kind)' of the catalogue is from a newer release or another program")
    }
    let name = String(decoding: text("SK").utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
    let attachment: [UInt8] = if case .binary(let bytes)? = item[named: "attachment"] { bytes } else { [] }
    return Row(shelf: self, name: name, value: value, attachment: attachment, version: text("version"))
  }
}

/// A part of a transaction. It holds only if its row is still as it was read.
package struct CatalogueChange: Sendable {
  let action: ItemAction

  fileprivate init(_ change: ItemAction.Change, ifVersion version: String?) {
    var placeholders = Placeholders()
    if let version { placeholders.bind(":v", to: .text(version)) }
    action = ItemAction(change, if: version == nil ? "attribute_not_exists(PK)" : "version = :v", placeholders)
  }
}
