package import Client
package import Items

/// One item's part of a transaction.
package struct ItemAction: Sendable {
  package enum Change: Sendable {
    case put(item: AttributeMap)
    case update(key: AttributeMap, expression: String)
    case delete(key: AttributeMap)
    /// Needs a condition.
    case check(key: AttributeMap)
  }

  package var change: Change
  package var condition: String?
  package var placeholders: Placeholders

  package init(_ change: Change, if condition: String? = nil, _ placeholders: Placeholders = Placeholders()) {
    self.change = change
    self.condition = condition
    self.placeholders = placeholders
  }

  func write(table: String, to request: inout JSONWriter) {
    request.beginObject()
    request.key(verb)
    request.beginObject()
    request.member("TableName", table)
    switch change {
    case .put(let item): request.member("Item", item: item)
    case .delete(let key), .check(let key): request.member("Key", item: key)
    case .update(let key, let expression):
      request.member("Key", item: key)
      request.member("UpdateExpression", expression)
    }
    if let condition { request.member("ConditionExpression", condition) }
    placeholders.write(to: &request)
    request.endObject()
    request.endObject()
  }

  private var verb: StaticString {
    switch change {
    case .put: "Put"
    case .update: "Update"
    case .delete: "Delete"
    case .check: "ConditionCheck"
    }
  }
}

/// Why a write was refused.
extension CallError {
  /// Of a cancelled transaction: the code for each of its items.
  package var cancellationCodes: [String] {
    guard case .service(let failure) = self else { return [] }
    return failure.cancellationCodes
  }

  package var isFalseCondition: Bool {
    code == "ConditionalCheckFailedException" || cancellationCodes.contains("ConditionalCheckFailed")
  }

  /// Another writer came first.
  package var isRace: Bool {
    isFalseCondition || code == "TransactionConflictException" || cancellationCodes.contains("TransactionConflict")
  }
}
