package import Items
package import OS
public import Settings

/// An error rule of a running cluster, and what it has done.
public struct ErrorRuleState: Equatable, Sendable {
  public let id: String
  public let rule: ErrorRule
  /// False once its calls or its time are used up, or it was healed.
  public let isActive: Bool
  /// Calls that it chose from.
  public let matched: Int
  /// Calls that it changed.
  public let injected: Int
  /// Why a rule that was just added may never change a call.
  public let warning: String?
  /// As the coordinator sent it.
  public let json: String

  package init(_ answer: JSONValue) throws(CommandError) {
    let members: [JSONValue.Member] = ErrorRule.keys.compactMap { key in
      answer.member(key.name).map { JSONValue.Member(name: Array(key.name.utf8), value: $0) }
    }
    guard let id = answer["id"]?.text,
      let rule = try? ErrorRule(parsing: JSONValue.object(members).compact, file: "rule")
    else { throw CommandError("a coordinator sent an unreadable rule; use the binary that the cluster runs") }
    self.id = id
    self.rule = rule
    isActive = answer["active"]?.bool ?? false
    matched = answer["matched"]?.integer ?? 0
    injected = answer["injected"]?.integer ?? 0
    warning = answer["warning"]?.text
    json = answer.compact
  }

  public var text: String { "\(id)  \(isActive ? "active" : "ended ")  \(rule): changed \(injected) of \(matched)" }
}
