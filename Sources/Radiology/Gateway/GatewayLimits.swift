/// Bounds on connections and waits.
enum GatewayLimits {
  static let connectionsMax: Int = 256
  /// Between two looks at a table that is not ready.
  static let retryDelay: Duration = .milliseconds(250)
  /// Between two looks at the table and its unfinished merges.
  static let lookInterval: Duration = .seconds(5)
  /// Before a failed scan for the reports of earlier releases begins again.
  static let rescanDelay = Duration.seconds(300)
  /// The log says at most this often that the gateway waits.
  static let waitingNoticeMs: Int = 5_000
}
