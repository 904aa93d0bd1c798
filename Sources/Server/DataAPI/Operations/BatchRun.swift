internal import Coordinator
internal import Messages

/// The calls of a batch: the answer comes when the last has its outcome.
final class BatchRun {
  enum Result {
    case pending
    case done(CallOutcome)
    /// Failed without effect, so that the client may send this part again.
    case unprocessed(APIError)
  }

  private(set) var results: [Result]
  private var remaining: Int
  private var failure: APIError?
  private let completion: (BatchRun) -> Void
  private let exchange: Exchange
  /// Sees each call's result first. It may replace the result, and start or skip other calls.
  var review: ((Result, BatchRun) -> Result)?

  init(count: Int, _ exchange: Exchange, completion: @escaping (BatchRun) -> Void) {
    results = Array(repeating: .pending, count: count)
    remaining = count
    self.exchange = exchange
    self.completion = completion
  }

  func perform(
    _ position: Int, on table: String, build: @escaping (TableHandle) throws(APIError) -> Call
  ) {
    exchange.perform(on: table, build: build) { [self] outcome, _ in
      finishCall(position, .done(outcome))
    } failed: { [self] error in
      // A part whose outcome is unknown must not be called unprocessed: then the client would believe it undone.
      let isRetryable = [.throttling, .serviceUnavailable, .transactionConflict, .replicatedWriteConflict].contains(
        error.kind)
      if !isRetryable, failure == nil || failure?.kind == .validation { failure = error }
      finishCall(position, .unprocessed(error))
    }
  }

  /// Leaves a part to the client's next request.
  func skip(_ position: Int) { finish(position, .unprocessed(.overloaded)) }

  private func finishCall(_ position: Int, _ result: Result) { finish(position, review?(result, self) ?? result) }

  private func finish(_ position: Int, _ result: Result) {
    results[position] = result
    remaining -= 1
    guard remaining == 0 else { return }
    // A `ValidationException` promises that nothing was written. The refused parts get it when they are sent again.
    if let failure, failure.kind != .validation || !hasWritten { return exchange.fail(failure) }
    if let error = commonFailure { return exchange.fail(error) }
    completion(self)
  }

  private var hasWritten: Bool { results.contains { if case .done(.written) = $0 { true } else { false } } }

  /// Where nothing was processed the whole request fails, as in DynamoDB.
  ///
  /// A locked item never fails it: the service model has no `TransactionConflictException` for batches.
  private var commonFailure: APIError? {
    guard case .unprocessed(let error) = results[0],
      results.allSatisfy({ if case .unprocessed(let error) = $0 { error.kind != .transactionConflict } else { false } })
    else { return nil }
    return error
  }
}

extension Exchange {
  /// Finds every table, asking once for the newest catalog where one is missing.
  func withTables(_ names: [String], _ body: @escaping ([TableHandle]) throws(APIError) -> Void) {
    let found = names.compactMap(service.activeTable)
    if found.count == names.count {
      if let error = refusal() { return fail(error) }
      return attempt { () throws(APIError) in try body(found) }
    }
    refreshed { [self] error in
      if let error { return fail(error) }
      let found = names.compactMap(service.activeTable)
      guard found.count == names.count else { return fail(.tableNotFound) }
      attempt { () throws(APIError) in try body(found) }
    }
  }
}

enum BatchKeys {
  static func checkUnique(_ keys: [RowKey]) throws(APIError) {
    guard Set(keys).count == keys.count else {
      throw .validation("Provided list of item keys contains duplicates")
    }
  }
}
