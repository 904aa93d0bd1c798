package import Items

/// One entry of an `OperationOutcome`. It quotes no value of a resource.
package struct FHIRIssue: Sendable, Equatable {
  /// From FHIR's IssueType, such as `required`.
  package let code: String
  package let text: String
  /// In FHIRPath, such as `Patient.name[0].use`.
  package var path: String?

  package init(_ code: String, _ text: String, at path: String? = nil) {
    (self.code, self.text, self.path) = (code, text, path)
  }
}

extension [FHIRIssue] {
  package func outcome(severity: String = "error") -> JSONValue {
    let issues = map {
      JSONValue(fields: [
        "severity": .text(severity), "code": .text($0.code), "diagnostics": .text($0.text),
        "expression": $0.path.map { .array([.text($0)]) },
      ])
    }
    return .members(["resourceType": .text("OperationOutcome"), "issue": .array(issues)])
  }
}

/// A request was not served, and has changed nothing.
package struct FHIRRefusal: Error, CustomStringConvertible {
  package let status: Int
  package let issues: [FHIRIssue]

  package init(_ status: Int, _ issues: [FHIRIssue]) { (self.status, self.issues) = (status, issues) }

  package init(_ status: Int, _ code: String, _ text: String, at path: String? = nil) {
    self.init(status, [FHIRIssue(code, text, at: path)])
  }

  package static func invalid(_ text: String, at path: String? = nil) -> Self { Self(400, "invalid", text, at: path) }
  package static func unsupported(_ text: String) -> Self { Self(400, "not-supported", text) }

  package var description: String { issues.map { ($0.path.map { "\($0): " } ?? "") + $0.text }.joined(separator: " ") }

  /// Gives this path to the issues that have none.
  package func at(_ path: String) -> Self {
    Self(status, issues.map { FHIRIssue($0.code, $0.text, at: $0.path ?? path) })
  }
}
