package import Items

/// The names and values that the expressions of one request refer to.
package struct Placeholders: Sendable {
  private var names: [String] = []
  private var values = AttributeMap()

  package init() {}

  /// Returns what stands for an attribute's name.
  package mutating func name(_ attribute: String) -> String {
    if !names.contains(attribute) { names.append(attribute) }
    return "#n\(names.firstIndex(of: attribute) ?? 0)"
  }

  /// Returns what stands for a value.
  package mutating func value(_ value: AttributeValue) -> String {
    let slot = ":v\(values.count)"
    bind(slot, to: value)
    return slot
  }

  package mutating func bind(_ slot: String, to value: AttributeValue) { values[Array(slot.utf8)] = value }

  func write(to request: inout JSONWriter) {
    if !values.isEmpty { request.member("ExpressionAttributeValues", item: values) }
    guard !names.isEmpty else { return }
    request.key("ExpressionAttributeNames")
    request.beginObject()
    for (number, name) in names.enumerated() {
      request.key(Array("#n\(number)".utf8))
      request.string(name)
    }
    request.endObject()
  }
}
