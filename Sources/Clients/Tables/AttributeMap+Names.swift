package import Items

extension AttributeMap {
  package subscript(named name: String) -> AttributeValue? {
    get { self[Array(name.utf8)] }
    set { self[Array(name.utf8)] = newValue }
  }

  /// Nil unless the attribute has the type S.
  package func string(named name: String) -> String? {
    guard case .string(let bytes)? = self[named: name] else { return nil }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Nil unless the attribute has the type N.
  package func number(named name: String) -> Number? {
    guard case .number(let number)? = self[named: name] else { return nil }
    return number
  }
}
