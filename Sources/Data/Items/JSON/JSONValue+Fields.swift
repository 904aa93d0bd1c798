extension JSONValue {
  package init(text: String) { self = .string(Array(text.utf8)) }

  package init(integer: Int) { self = .number(Array(String(integer).utf8)) }

  /// An object. Fields that are nil are left out.
  package init(fields: KeyValuePairs<String, JSONValue?>) {
    self = .object(fields.compactMap { field in field.value.map { Member(name: Array(field.key.utf8), value: $0) } })
  }

  /// Empty if this is no object.
  package var fields: [Member] {
    guard case .object(let members) = self else { return [] }
    return members
  }

  /// The object with these fields added or replaced.
  package func setting(_ changes: KeyValuePairs<String, JSONValue?>) -> JSONValue {
    let added: [Member] = JSONValue(fields: changes).fields
    return .object(fields.filter { old in !added.contains { $0.name == old.name } } + added)
  }

  package var serialized: [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.value(self)
    return writer.bytes
  }

  package var serializedText: String { String(decoding: serialized, as: UTF8.self) }
}
