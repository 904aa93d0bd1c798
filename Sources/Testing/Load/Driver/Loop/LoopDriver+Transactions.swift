internal import Environment
internal import NIOCore

extension LoopDriver {
  /// Notes how an attempt of a transfer or an audit ended. Returns a failure if no correct service gives this answer.
  func trace(_ client: Int, _ answer: borrowing WireAnswer, _ now: Instant) -> WireFailure? {
    guard let call: TransactionCall = clients[client].operation?.call.transaction, !call.accounts.isEmpty else {
      return nil
    }
    if clients[client].trace == nil {
      clients[client].trace = TransactionTrace(call, invoked: time(clients[client].sent))
    }
    let returned: Int64 = time(now)
    guard let failure: WireFailure = answer.failure else {
      return clients[client].trace?.succeed(call, Array(answer.body.readableBytesView), at: returned)
    }
    clients[client].trace?.fail(call, failure, at: returned)
    return nil
  }

  /// Adds the client's transaction to the history when no further attempt follows.
  func closeTrace(_ client: Int) {
    guard let trace: TransactionTrace = clients[client].trace else { return }
    clients[client].trace = nil
    if settings.keepsHistory { meter.append(trace) }
  }
}
