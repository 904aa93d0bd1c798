internal import Items
internal import OS

extension JSONValue {
  /// Decodes the array `name`. A missing one is empty. Nil if it cannot be read.
  func list<Element: Decodable>(_ name: StaticString) -> [Element]? {
    try? JSONCoding.decode([Element].self, from: (self[name] ?? .array([])).serialized)
  }
}
