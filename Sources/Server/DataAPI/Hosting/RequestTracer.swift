package import Coordinator
package import Environment
package import HTTPServer

/// Follows the requests that carry a `traceparent`. The loops of a process share it.
package protocol RequestTracer: Sendable {
  /// Returns nil if the header asks for no trace.
  func begin(_ traceparent: String, _ operation: OperationName, receivedAt: Instant) -> (any TracedRequest)?
}

/// Records the calls of one request. Confined to its loop.
package protocol TracedRequest: AnyObject {
  /// One of its calls has ended.
  func add(_ attempts: [CallAttempt], nodeName: (CallAttempt) -> String)
  func end(with answer: HTTPAnswer)
}
