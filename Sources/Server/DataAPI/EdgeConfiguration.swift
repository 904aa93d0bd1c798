public import HTTPServer

/// What the API server of a process needs to know.
public struct EdgeConfiguration: Sendable {
  /// A numeric address, or a name that resolves to one of this machine.
  public var host: String
  /// 0 picks a free port.
  public var port: Int
  /// The region in ARNs.
  public var region: String
  /// `Host` headers that are taken besides loopback names and the address that was dialled.
  public var allowedHosts: [String]
  /// Origins of web pages that may call the API; empty: none.
  public var corsOrigins: [String]
  /// How long after a change of a table's time to live the next one is refused.
  public var timeToLiveIntervalMs: UInt64
  public var limits: HTTPLimits
  /// How long a change of a table is shown as under way.
  public var tableChangeMs: UInt64 = 0
  /// As in DynamoDB Local, a GET is answered with 400, and the quotas of an account do not apply.
  public var imitatesLocal = false
  /// UpdateTable waits a while for the indexes that it adds.
  public var awaitsNewIndexes = false
  /// Whether new tables start with point-in-time recovery.
  public var backsUp = false
  /// If false, only the user that runs this process and root are served.
  public var servesOtherUsers = true
  /// Callers of all regions see the same tables.
  public var ignoresRegions = false
  /// The three regions that can have strong tables, or none.
  public var quorumRegions: [String] = []
  /// Returns the cluster to the state of its start. Nil unless the data is disposable.
  package var reset: (@Sendable () async -> HTTPAnswer)?
  /// For the timings of requests.
  package var names = ProcessNames()

  public init(
    host: String = "127.0.0.1", port: Int = 8_000, region: String, allowedHosts: [String] = [],
    corsOrigins: [String] = [], timeToLiveIntervalMs: UInt64 = 3_600_000, limits: HTTPLimits = HTTPLimits()
  ) {
    self.host = host
    self.port = port
    self.region = region
    self.allowedHosts = allowedHosts
    self.corsOrigins = corsOrigins
    self.timeToLiveIntervalMs = timeToLiveIntervalMs
    self.limits = limits
  }
}
