/// Why a healthy service refuses a right request: because of its items' state.
struct ItemRefusals: OptionSet {
  var rawValue: UInt8

  static let condition = ItemRefusals(rawValue: 1)
  static let conflict = ItemRefusals(rawValue: 2)

  var name: String { contains(.conflict) ? "conflict" : "condition" }
}

extension ItemRefusals {
  /// - Parameter code: of an error, or of one item in a transaction or batch.
  init?(code: String) {
    switch code {
    case WireFailure.conditionFailedType, "ConditionalCheckFailed", "DuplicateItemException", "DuplicateItem":
      self = .condition
    case "TransactionConflictException", WireFailure.conflictReason: self = .conflict
    default: return nil
    }
  }

  /// Nil if the failure has any other cause.
  init?(_ failure: WireFailure) {
    self = []
    for code in failure.reasons.isEmpty ? [failure.type] : failure.reasons where code != "None" {
      guard let refusal = ItemRefusals(code: code) else { return nil }
      insert(refusal)
    }
    if isEmpty { return nil }
  }
}
