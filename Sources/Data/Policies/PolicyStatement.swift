/// One element of a document's `Statement`.
public final class PolicyStatement: Sendable, CustomStringConvertible {
  /// `Action` or `NotAction`, and the same for resources and principals.
  struct Scope<Entry: Sendable>: Sendable {
    let entries: [Entry]
    let isInverted: Bool
  }

  /// The document's name.
  public let policy: String
  /// Counted from 1.
  public let number: Int
  public let sid: String?
  public let allows: Bool
  /// In lower case.
  let actions: Scope<WildcardPattern>
  /// Nil in a trust policy.
  let resources: Scope<PolicyTemplate>?
  /// ARNs or `*`. Nil in an identity policy.
  let principals: Scope<String>?
  let conditions: [PolicyCondition]
  let hasVariableResource: Bool

  init(
    policy: String, number: Int, sid: String?, allows: Bool, actions: Scope<WildcardPattern>,
    resources: Scope<PolicyTemplate>?, principals: Scope<String>?, conditions: [PolicyCondition]
  ) {
    self.policy = policy
    self.number = number
    self.sid = sid
    self.allows = allows
    self.actions = actions
    self.resources = resources
    self.principals = principals
    self.conditions = conditions
    hasVariableResource = resources?.entries.contains { !$0.variables.isEmpty } ?? false
  }

  public var description: String { "statement \(number)\(sid.map { " (\($0))" } ?? "") of \(policy)" }

  func covers(action: String, _ evaluation: PolicyEvaluation) -> Bool {
    let name: String = action.lowercased()
    let isListed: Bool = lists(name, evaluation)
    if actions.isInverted { return !isListed }
    guard !isListed, !allows, let general = PolicyActions.generalName(of: name) else { return isListed }
    return lists(general, evaluation)
  }

  private func lists(_ action: String, _ evaluation: PolicyEvaluation) -> Bool {
    let text: [UInt8] = Array(action.utf8)
    return actions.entries.contains { $0.matches(text, evaluation) }
  }

  func covers(resource: String, _ evaluation: PolicyEvaluation) -> Bool {
    guard let resources else { return true }
    let text: [UInt8] = Array(resource.utf8)
    let isListed: Bool = resources.entries.contains { $0.resolved(evaluation)?.matches(text, evaluation) == true }
    return isListed != resources.isInverted
  }

  func unmetCondition(_ evaluation: PolicyEvaluation) -> PolicyCondition? {
    conditions.isEmpty ? nil : conditions.first { !$0.holds(evaluation, inAllow: allows) }
  }
}
