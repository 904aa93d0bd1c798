public struct PolicyDecision: Sendable {
  /// The raw values are IAM's words in a refusal.
  public enum Source: String, Sendable {
    case identity = "identity-based"
    case resource = "resource-based"
    case session
    case trust = "role trust"
  }

  public enum Outcome: Sendable {
    case allowed(PolicyStatement)
    case explicitDeny(PolicyStatement, Source)
    /// Names the kind of policy that lacks an `Allow`.
    case implicitDeny(Source)
    /// The decision needs more comparisons than its limit.
    case tooCostly
  }

  public let outcome: Outcome
  let principal: String
  let action: String
  let resource: String

  public var isAllowed: Bool { if case .allowed = outcome { true } else { false } }

  /// The statement that decided; nil if none applies.
  public var statement: PolicyStatement? {
    switch outcome {
    case .allowed(let statement), .explicitDeny(let statement, _): statement
    case .implicitDeny, .tooCostly: nil
    }
  }

  /// As IAM's policy simulator names the outcome.
  public var name: String { isAllowed ? "allowed" : statement == nil ? "implicitDeny" : "explicitDeny" }

  /// The service's message; empty if the request is allowed. It holds no value of a condition key.
  public var refusal: String { refusal(on: resource) }

  /// For a resource whose ARN holds a key.
  package func refusal(on resource: String) -> String {
    let opening: String = "User: \(principal) is not authorized to perform: \(action) on resource: \(resource)"
    return switch outcome {
    case .allowed: ""
    case .explicitDeny(_, let source):
      "\(opening) with an explicit deny in \(source == .identity ? "an" : "a") \(source.rawValue) policy"
    case .implicitDeny(let source): "\(opening) because no \(source.rawValue) policy allows the \(action) action"
    case .tooCostly: "\(opening) because its policies need too many comparisons; send a smaller request"
    }
  }
}
