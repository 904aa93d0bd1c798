import Bytes
import Items

/// Finds the requests that named one of some key values or got an item with it.
package struct KeySearch {
  private let wanted: [[UInt8]]
  /// As they appear in an entry. Most entries need not be parsed.
  private let escaped: [[UInt8]]
  private let matchesParts: Bool
  private let table: String?

  package init(_ values: [String], matchesParts: Bool, table: String?) {
    wanted = values.map { Array($0.utf8) }
    escaped = values.map {
      var writer = JSONWriter()
      writer.string($0)
      return Array(writer.bytes.dropFirst().dropLast())
    }
    (self.matchesParts, self.table) = (matchesParts, table)
  }

  /// The entry without all other keys, because they name other patients. Nil if no key is left.
  package func narrow(_ entry: ReadEntry) -> ReadEntry? {
    guard escaped.contains(where: entry.stored.holds), let narrowed = Self.narrow(entry.value, by: narrow(part:)) else {
      return nil
    }
    return ReadEntry(chain: entry.chain, sequence: entry.sequence, stored: narrowed.serialized)
  }

  private func narrow(part: JSONValue) -> JSONValue? {
    guard table == nil || (part["table"] ?? part["bucket"])?.text == table else { return nil }
    return Self.narrow(part) { (key: JSONValue) -> JSONValue? in
      let values: [[UInt8]] = key.keyParts.map { Array($0.text.utf8) }
      return values.contains { matchesParts ? wanted.contains(where: $0.holds) : wanted.contains($0) } ? key : nil
    }
  }

  /// Filters the lists of an object. Nil if all of them end up empty.
  private static func narrow(_ object: JSONValue, by keep: (JSONValue) -> JSONValue?) -> JSONValue? {
    guard case .object(var members) = object else { return nil }
    for index: Int in members.indices {
      if let list: [JSONValue] = members[index].value.elements { members[index].value = .array(list.compactMap(keep)) }
    }
    return members.contains { $0.value.elements?.isEmpty == false } ? .object(members) : nil
  }
}

extension ReadEntry {
  private static let imagingMark = Array(#""service":"medical-imaging""#.utf8)

  package var isAboutImages: Bool { stored.holds(Self.imagingMark) }
}
