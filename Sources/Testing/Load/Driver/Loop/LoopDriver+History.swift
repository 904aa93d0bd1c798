internal import Environment
internal import History
internal import NIOCore
internal import ReportKit

extension LoopDriver {
  /// Writes down what an attempt asked and was told. Each attempt is a call of its own: one of unknown outcome may still
  /// happen when the next one has.
  ///
  /// - Returns: a failure where the service answered with what the call cannot be answered with.
  func record(_ client: Int, _ answer: borrowing WireAnswer, _ now: Instant) -> WireFailure? {
    guard let asked = clients[client].call.history else { return trace(client, answer, now) }
    let told = result(of: asked.operation, answer)
    meter.append(
      HistoryEntry(
        client: clients[client].name, asked.operation, keys: [asked.key], output: told?.output ?? HistoryOutput.none,
        invoked: time(clients[client].sent), returned: time(now), outcome: told?.outcome ?? .unknown))
    if told?.outcome ?? .unknown == .unknown { clients[client].lives += 1 }
    return told == nil ? .wrongAnswer : nil
  }

  /// Nil where the answer is none of such a call. A read that failed tells of no value, but that nobody could read then.
  private func result(
    of operation: HistoryOperation, _ answer: borrowing WireAnswer
  ) -> (outcome: HistoryOutcome, output: HistoryOutput)? {
    if let failure = answer.failure {
      if case .putIf = operation, failure.type == ItemRefusals.conditionFailedType { return (.ok, .applied(false)) }
      return (failure.effect == .none || operation == .get ? .fail : .unknown, .none)
    }
    let output = try? RegisterRequests.output(of: operation, answer: Array(answer.body.readableBytesView))
    return output.map { (outcome: .ok, output: $0) }
  }

  /// Nanoseconds since the load began.
  func time(_ instant: Instant) -> Int64 { Int64(instant.since(window.start).nanoseconds) }
}
