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

  package static func isID(_ text: String) -> Bool {
    (1...64).contains(text.utf8.count)
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-".contains($0)) }
  }

  /// A relative reference.
  package var description: String { "\(type)/\(id)" }
}
