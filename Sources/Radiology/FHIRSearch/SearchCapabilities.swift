internal import FHIRModel
package import Items

package enum SearchCapabilities {
  /// The members of a type's entry in the capability statement that describe its search.
  package static func members(of type: String) -> JSONValue {
    let own = IndexedType.named[type]
    let parameters = (own?.parameters ?? []).map(\.definition).map {
      JSONValue.members(["name": .text($0.code), "definition": .text($0.url), "type": .text($0.kind.rawValue)])
    }
    let incoming = IndexedType.all.flatMap(\.references).filter { $0.mayRefer(to: type) }
    return JSONValue(fields: [
      "searchInclude": names(own?.references ?? []), "searchRevInclude": names(incoming),
      "searchParam": .array(parameters),
    ])
  }

  private static func names(_ references: [IndexedParameter]) -> JSONValue? {
    references.isEmpty ? nil : .array([.text("*")] + references.map { .text("\($0.type):\($0.code)") })
  }
}
