internal import Bytes

/// Finds what is valid in a policy, but probably not what its author meant.
public enum PolicyWarnings {
  /// - Parameter documents: all policies of one user or role, or one resource policy.
  /// - Returns: one line for each finding. None quotes a value of a condition.
  public static func of(_ documents: [PolicyDocument]) -> [String] {
    let statements: [PolicyStatement] = documents.flatMap(\.statements)
    var found: [String] = KeyConditionGaps(statements).warnings()
    for statement in statements { found += ofQuantifiers(statement).map { "\(statement) \($0)" } }
    found += documents.flatMap(\.ineffectiveRules)
    var seen: Set<String> = []
    return found.filter { seen.insert($0).inserted }.map(\.printable)
  }

  private static func ofQuantifiers(_ statement: PolicyStatement) -> [String] {
    let loose: ConditionOperator.Quantifier = statement.allows ? .any : .all
    guard
      statement.conditions.contains(where: { $0.key == ConditionKeys.leadingKeys && $0.comparison.quantifier == loose })
    else { return [] }
    let advice: String = statement.allows ? "ForAllValues" : "ForAnyValue"
    return ["lets a batch past its key condition if one of the batch's keys is permitted. Use \(advice)."]
  }
}
