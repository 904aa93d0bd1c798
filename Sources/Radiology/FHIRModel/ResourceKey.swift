package import Items

package struct ResourceKey: Hashable, Sendable, CustomStringConvertible {
  package let type: String
  package let id: String

  package init(_ type: String, _ id: String) { (self.type, self.id) = (type, id) }

  /// Nil without a type or an id.
  package init?(of resource: JSONValue) {
    guard let type = resource["resourceType"]?.text, let id = resource["id"]?.text else { return nil }
    self.init(type, id)
  }

  /// The last `Type/id` of a relative or absolute reference. Nil for any other text.
  package init?(reference: String) {
    guard !reference.utf8.contains(where: { $0.is("?") || $0.is("#") }) else { return nil }
    // No type, id and version are longer together.
    var parts = Array(reference.utf8.suffix(256)).split(omittingEmptySubsequences: false) { $0.is("/") }
    if parts.dropLast().last?.decoded == "_history" { parts.removeLast(2) }
    guard let id = parts.popLast()?.decoded, let type = parts.last?.decoded, Self.isID(id),
      Definitions.r4.isResourceType(type)
    else { return nil }
    self.init(type, id)
  }

  package static func isID(_ text: String) -> Bool {
    (1...64).contains(text.utf8.count) && text.utf8.allSatisfy { $0.isAlphanumeric || $0.is(".") || $0.is("-") }
  }

  /// A relative reference.
  package var description: String { "\(type)/\(id)" }
}
