/// A standard search parameter, as it applies to one resource type.
package struct SearchParameter: Sendable {
  package enum Kind: String, Sendable { case number, date, string, token, reference, composite, quantity, uri, special }

  package struct Component: Sendable {
    package let kind: Kind
    /// It starts from a result of the composite's expression.
    package let expression: FHIRPath
  }

  package let code: String
  package let url: String
  package let kind: Kind
  package let expression: FHIRPath
  /// The types that a reference can have. Empty allows all.
  package let targets: [String]
  package let components: [Component]

  init(_ row: DefinitionRow) {
    (code, url, kind) = (row[1], "http://hl7.org/fhir/SearchParameter/" + row[2], row.choice(3))
    (expression, targets) = (FHIRPath(row[4]), row.list(5))
    components = stride(from: 6, to: row.cells.count, by: 2).map {
      Component(kind: row.choice($0), expression: FHIRPath(row[$0 + 1]))
    }
  }
}
