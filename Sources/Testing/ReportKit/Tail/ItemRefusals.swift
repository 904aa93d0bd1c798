/// Why a healthy service refuses a right request: because of its items' state.
package struct ItemRefusals: OptionSet, Sendable {
  package var rawValue: UInt8

  package init(rawValue: UInt8) { self.rawValue = rawValue }

  package static let conditionFailedType = "ConditionalCheckFailedException"
  package static let conflictReason = "TransactionConflict"

  package static let condition = ItemRefusals(rawValue: 1)
  package static let conflict = ItemRefusals(rawValue: 2)

  package var name: String { contains(.conflict) ? "conflict" : "condition" }
}

extension ItemRefusals {
  /// - Parameter code: of an error, or of one item in a transaction or batch.
  package init?(code: String) {
    switch code {
    case Self.conditionFailedType, "ConditionalCheckFailed", "DuplicateItemException", "DuplicateItem":
      self = .condition
    case "TransactionConflictException", Self.conflictReason: self = .conflict
    default: return nil
    }
  }

  /// Nil if the failure has any other cause.
  ///
  /// - Parameter reasons: of a cancelled transaction, the code for each of its items.
  package init?(error type: String, reasons: [String]) {
    self = []
    for code in reasons.isEmpty ? [type] : reasons where code != "None" {
      guard let refusal = ItemRefusals(code: code) else { return nil }
      insert(refusal)
    }
    if isEmpty { return nil }
  }
}
