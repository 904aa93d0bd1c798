internal import Items
internal import Messages

/// What a cancelled transaction reports about one of its items.
struct CancellationReason: Equatable {
  /// The raw values are sent to clients.
  enum Code: String {
    case passed = "None"
    case conditionalCheckFailed = "ConditionalCheckFailed"
    case transactionConflict = "TransactionConflict"
    case validationError = "ValidationError"
    case duplicateItem = "DuplicateItem"
    case resourceNotFound = "ResourceNotFound"
  }

  var code: Code
  var message: String?
  /// The image that the condition failed against, if the request asked for it.
  var item: EncodedItem?

  static let passed: CancellationReason = CancellationReason(.passed, nil)

  init(_ code: Code, _ message: String?, item: EncodedItem? = nil) {
    self.code = code
    self.message = message
    self.item = item
  }

  init(_ finding: ItemFinding) {
    switch finding {
    case .passed: self = .passed
    case .conditionFailed(let old, _): self.init(.conditionalCheckFailed, APIError.conditionFailed.message, item: old)
    case .conflict: self.init(.transactionConflict, APIError.transactionConflict.message)
    case .invalid(let text): self.init(.validationError, TransactionWording.reason(text))
    }
  }

  /// The reason for an item that was refused before the transaction began.
  ///
  /// - Throws: `error`, if it refuses the whole request. The service does that for an empty key.
  static func ofRefusal(_ error: APIError) throws(APIError) -> CancellationReason {
    if error.kind == .resourceNotFound { return CancellationReason(.resourceNotFound, error.message) }
    guard error.kind == .validation, !KeyChecks.isAboutEmptyKey(error) else { throw error }
    return CancellationReason(.validationError, error.message)
  }

  func write(to writer: inout JSONWriter) {
    writer.beginObject()
    writer.member("Code", code.rawValue)
    if let item {
      writer.key("Item")
      writer.stored(item)
    }
    if let message { writer.member("Message", message) }
    writer.endObject()
  }
}

extension APIError {
  static let transactionConflict: APIError = APIError(.transactionConflict, "Transaction is ongoing for the item")
  static let transactionInProgress: APIError = APIError(
    .transactionInProgress, "Transaction from previous request is still in progress")
  static let tokenMismatch: APIError = APIError(
    .idempotentParameterMismatch,
    "Specified idempotent token was used with different request parameters within the idempotency window")

  /// - Parameter reasons: one for each item, in the order of the request.
  static func cancelled(_ reasons: [CancellationReason]) -> APIError {
    let codes: String = reasons.map(\.code.rawValue).joined(separator: ", ")
    var error: APIError = APIError(
      .transactionCanceled, "Transaction cancelled, please refer cancellation reasons for specific reasons [\(codes)]")
    error.reasons = reasons
    return error
  }
}
