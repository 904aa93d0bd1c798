package import Environment
package import HTTPServer

/// Follows the requests that carry a `traceparent`. The loops of a process share it.
package protocol RequestTracer: Sendable {
  /// Returns nil if the header asks for no trace.
  func begin(
    _ traceparent: String, _ operation: OperationName, receivedAt: Instant, host: CoordinatorHost
  ) -> (any TracedRequest)?
}

/// Carries out the calls of one request, and records them. Confined to its loop.
package protocol TracedRequest: CallTarget {
  func end(with answer: HTTPAnswer)
}
