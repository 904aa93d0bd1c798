/// Short ways to make JSON for files and reports.
extension JSONValue {
  package static func text(_ value: String) -> JSONValue { .string(Array(value.utf8)) }
  package static func text(_ value: String?) -> JSONValue { value.map { .text($0) } ?? .null }
  package static func integer(_ value: some BinaryInteger) -> JSONValue { .number(Array("\(value)".utf8)) }
  package static func integer(_ value: (some BinaryInteger)?) -> JSONValue { value.map { .integer($0) } ?? .null }

  /// Null also for a number that is not finite: JSON has no form for it.
  package static func decimal(_ value: Double?) -> JSONValue {
    guard let value, value.isFinite else { return .null }
    return .number(Array("\(value)".utf8))
  }

  /// Members stay in the order given.
  package static func members(_ members: KeyValuePairs<String, JSONValue>) -> JSONValue {
    .object(members.map { Member(name: Array($0.key.utf8), value: $0.value) })
  }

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

  /// Any name, also one that is known only at run time.
  package func member(_ name: String) -> JSONValue? {
    guard case .object(let members) = self else { return nil }
    return members.last { $0.name.elementsEqual(name.utf8) }?.value
  }

  /// For files and terminals: two spaces a level, a line break at the end.
  package var indented: String { indented(level: 0) + "\n" }

  private func indented(level: Int) -> String {
    let inner = String(repeating: "  ", count: level + 1)
    let outer = String(repeating: "  ", count: level)
    switch self {
    case .object(let members) where !members.isEmpty:
      let lines = members.map { inner + JSONValue.string($0.name).compact + ": " + $0.value.indented(level: level + 1) }
      return "{\n" + lines.joined(separator: ",\n") + "\n\(outer)}"
    case .array(let elements) where !elements.isEmpty:
      let lines = elements.map { inner + $0.indented(level: level + 1) }
      return "[\n" + lines.joined(separator: ",\n") + "\n\(outer)]"
    default:
      return compact
    }
  }

  package var serialized: [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.value(self)
    return writer.bytes
  }

  package var compact: String { String(decoding: serialized, as: UTF8.self) }
}
