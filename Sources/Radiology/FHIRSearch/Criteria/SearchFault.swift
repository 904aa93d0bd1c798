internal import FHIRModel

/// What is wrong with one parameter. The text follows its name, and quotes no value.
enum SearchFault: Error {
  /// A lenient search goes on without the parameter.
  case unsupported(String)
  case invalid(String)

  static let modifier = Self.unsupported("has a modifier that is not supported for it.")

  static func expected(_ form: String) -> Self { .invalid("needs \(form).") }

  func issue(of name: String) -> FHIRIssue {
    switch self {
    case .unsupported(let text): FHIRIssue("not-supported", "The parameter '\(name)' \(text)")
    case .invalid(let text): FHIRIssue("invalid", "The parameter '\(name)' \(text)")
    }
  }
}

extension FHIRRefusal {
  static func tooCostly(_ text: String) -> Self { Self(400, "too-costly", text) }
}
