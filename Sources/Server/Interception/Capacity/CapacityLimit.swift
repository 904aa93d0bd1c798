internal import DataAPI

/// Why DynamoDB throttles (`ThrottlingReason` in the service model). The raw values are sent to peers.
enum CapacityLimit: UInt8, Sendable {
  case provisioned, onDemandMaximum, account
  /// An on-demand table takes twice its previous peak.
  case ramp
  case partition

  static let burstSeconds: Double = 300
  /// The default quota of one on-demand table or index, for reads and for writes.
  static let accountUnits: Double = 40_000

  /// The limit that an injected error names; nil if it is no throttling error.
  init?(errorName: String) {
    let limits: [CapacityLimit] = [.provisioned, .account, .partition]
    guard let limit = limits.first(where: { $0.errorName(isProvisioned: $0 == .provisioned) == errorName }) else {
      return nil
    }
    self = limit
  }

  var reasonEnding: String {
    switch self {
    case .provisioned: "ProvisionedThroughputExceeded"
    case .onDemandMaximum: "MaxOnDemandThroughputExceeded"
    case .account: "AccountLimitExceeded"
    case .ramp, .partition: "KeyRangeThroughputExceeded"
    }
  }

  func errorName(isProvisioned: Bool) -> String {
    if self == .account { return "RequestLimitExceeded" }
    return isProvisioned ? "ProvisionedThroughputExceededException" : "ThrottlingException"
  }

  /// The texts about provisioned capacity are the service's.
  func message(ofIndex: Bool = false) -> String {
    switch self {
    case .provisioned where ofIndex:
      "The level of configured provisioned throughput for one or more global secondary indexes of the table was "
        + "exceeded. Consider increasing your provisioning level for the under-provisioned global secondary indexes "
        + "with the UpdateTable API."
    case .provisioned: APIError.throughputExceeded
    case .onDemandMaximum: "The maximum OnDemandThroughput was exceeded. Retry with back-off, or raise it."
    case .account: "The account's throughput quota for one table or index was exceeded. Retry with back-off."
    case .ramp: "Traffic exceeds twice its previous peak. Retry with back-off, or raise WarmThroughput."
    case .partition: "The throughput of one partition was exceeded. Retry with back-off, or use more partition keys."
    }
  }
}
