package import Items

extension JSONValue {
  /// Visits each object at any depth, also within contained resources and a Bundle's entries.
  package func visitObjects(_ visit: (JSONValue) -> Void) {
    switch self {
    case .array(let elements): for element in elements { element.visitObjects(visit) }
    case .object(let members):
      visit(self)
      for member in members { member.value.visitObjects(visit) }
    default: break
    }
  }
}
