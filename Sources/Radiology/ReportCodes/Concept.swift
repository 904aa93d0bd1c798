/// A code of a terminology, as in FHIR's `Coding`.
package struct Code: Hashable, Sendable {
  static let snomed = "http://snomed.info/sct"

  package var system: String
  package var code: String
  package var display: String?

  package init(system: String, code: String, display: String? = nil) {
    (self.system, self.code, self.display) = (system, code, display)
  }
}

package enum Side: String, Sendable {
  case left, right, bilateral

  /// SNOMED CT's qualifier.
  package var code: Code? {
    let codes: [Side: String] = [.left: "7771000", .right: "24028007", .bilateral: "51440002"]
    return codes[self].map { Code(system: Code.snomed, code: $0) }
  }
}

/// Something that reports speak of. All rows of the tables with its name describe it.
package struct Concept: Hashable, Sendable {
  package enum Kind: String, Sendable { case finding, anatomy, medication, procedure }

  struct SidedCode: Hashable {
    var code: Code
    var side: Side?
    /// The number of the file that gave it.
    var source: Int
  }

  package let name: String
  package let kind: Kind
  /// The number of the anatomy in which it always lies.
  var within: Int?
  var sidedCodes: [SidedCode] = []

  /// For each system, the codes for that side, or else those without a side.
  package func codes(side: Side?) -> [Code] {
    let sidedSystems = sidedCodes.filter { $0.side == side }.map(\.code.system)
    return sidedCodes.filter { $0.side == (sidedSystems.contains($0.code.system) ? side : nil) }.map(\.code)
  }
}
