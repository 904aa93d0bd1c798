/// Finds rules that no request can meet. Such a `Deny` protects nothing, so a new policy with any such rule is refused.
extension PolicyDocument {
  /// Stored policies are read without this check.
  public func requireEffect() throws(PolicyError) {
    let found: [String] = ineffectiveRules
    guard found.isEmpty else { throw PolicyError(document: "", place: "", problem: found.joined(separator: " ")) }
  }

  /// A sentence for each. None quotes a value of a condition.
  var ineffectiveRules: [String] {
    var found: [String] = statements.flatMap { statement in
      (statement.unknownActions + statement.unknownKeys + statement.foreignNames).map { "\(statement) \($0)" }
    }
    if !hasVariables, text.contains("${") {
      found.append("\(name) takes variables as plain text. Add \"Version\": \"2012-10-17\".")
    }
    var seen: Set<String> = []
    return found.filter { seen.insert($0).inserted }
  }
}

extension PolicyStatement {
  /// The services that Amazon's own policies leave out with `NotAction`.
  private static let accountServices = ["iam", "organizations", "account"]
  private static let accountKeys = ["aws:principalaccount", "aws:resourceaccount", "s3:resourceaccount"]

  fileprivate var unknownActions: [String] {
    actions.entries.filter { !PolicyActions.isChecked($0) && !leavesOutOtherService($0) }.map { pattern in
      let advice = PolicyActions.advice(for: pattern.text) ?? "Correct or remove it."
      return "names \(pattern.text), which is no action that Gantry checks. \(advice)"
    }
  }

  /// `NotAction` with `iam:*` still takes effect for every action here. With a mistyped name it would cover too much.
  private func leavesOutOtherService(_ pattern: WildcardPattern) -> Bool {
    actions.isInverted && Self.accountServices.contains { pattern.text.hasPrefix("\($0):") }
  }

  fileprivate var unknownKeys: [String] {
    let keys: [String] = conditions.flatMap(\.keys) + (resources?.entries ?? []).flatMap(\.variables)
    return keys.filter { !ConditionKeys.isKnown($0) }.map {
      "uses \($0), which no request has here. Correct or remove it."
    }
  }

  fileprivate var foreignNames: [String] {
    if principals?.entries.isEmpty == true { return ["names no principal under \"AWS\". No other can call Gantry."] }
    var arns: [String] = (resources?.entries ?? []).map(\.text)
    arns += principals?.entries ?? []
    arns += conditions.filter { $0.key == "aws:principalarn" }.flatMap(\.texts)
    let accounts: [String] = conditions.filter { Self.accountKeys.contains($0.key) }.flatMap(\.texts)
    return arns.compactMap(Self.fault(ofARN:)) + accounts.compactMap { Self.fault(ofAccount: $0[...]) }
  }

  private static func fault(ofARN arn: String) -> String? {
    // What follows a `*` or a variable may belong to any field.
    let fields = arn.prefix { !"?$".contains($0) }.split(separator: ":", omittingEmptySubsequences: false).dropLast()
    let literal = Array(fields.prefix { !$0.contains("*") })
    if literal.count > 1, literal[1] != "aws" { return "names the partition \(literal[1]). Write aws." }
    if literal.count > 2, literal[2] != "iam", PolicyActions.checked[String(literal[2])] == nil {
      return "names a resource of \(literal[2]), which is no service here. Correct or remove it."
    }
    return fields.count > 4 ? fault(ofAccount: fields[4]) : nil
  }

  private static func fault(ofAccount account: Substring) -> String? {
    guard UInt64(account) != nil, account != PolicyPrincipal.account else { return nil }
    return "names the account \(account), which matches nothing here. Write \(PolicyPrincipal.account)."
  }
}
