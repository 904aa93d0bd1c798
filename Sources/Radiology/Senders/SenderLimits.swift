/// Bounds on queues and waits.
enum SenderLimits {
  /// The synthetic day repeats so many forms after an outage of the document store.
  static let deferredFormsMax = 100
  /// It also keeps so many studies while the imaging service is down.
  static let deferredStudiesMax = 100
  static let studyRetryDelay = Duration.seconds(2)
  static let connectTimeoutSeconds: Int64 = 10
  static let reconnectDelay: Duration = .milliseconds(250)
}

/// Why a gateway or a sender cannot go on, and what to do.
package struct GatewayFailure: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}
