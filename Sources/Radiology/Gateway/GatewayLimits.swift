/// Bounds on connections and waits.
enum GatewayLimits {
  static let connectionsMax: Int = 256
  /// The synthetic day repeats so many forms after an outage of the document store.
  static let deferredFormsMax = 100
  /// It also keeps so many studies while the imaging service is down.
  static let deferredStudiesMax = 100
  static let studyRetryDelay = Duration.seconds(2)
  static let connectTimeoutSeconds: Int64 = 10
  static let reconnectDelay: Duration = .milliseconds(250)
  /// Between two looks at the table and its unfinished merges.
  static let lookInterval: Duration = .seconds(5)
  /// Before a failed scan for the reports of earlier releases begins again.
  static let rescanDelay = Duration.seconds(300)
  /// The log says at most this often that the gateway waits.
  static let waitingNoticeMs: Int = 5_000
}

/// Why a gateway or a sender cannot go on, and what to do.
package struct GatewayFailure: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}
