/// Every bound of the endpoint and of what it remembers.
enum ApplicationLimits {
  static let connectionsMax: Int = 1_024
  static let idleConnectionsMax: Int = 128
  /// DynamoDB's own bound.
  static let requestBytesMax: Int = 16 << 20
  static let answerBytesMax: Int = 128 << 20
  /// Bodies of all requests that are being received or served.
  static let heldBytesMax: Int = 256 << 20

  static let probeIntervalMs: Int64 = 250
  static let probeTimeoutMs: Int64 = 1_000
  /// After so many probes without an answer, calls stop waiting for a coordinator if another one answers.
  static let silentProbesMax: Int = 3
  /// An election makes every coordinator unready for a moment. That is no reason to switch.
  static let unreadyProbesMax: Int = 8
  static let lookupTimeoutMs: Int64 = 3_000
  /// Calls that wait for the description of a table. Further calls are recorded without their keys.
  static let waitingCallsMax: Int = 256

  static let tablesMax: Int = 10_000
  static let itemsPerCallMax: Int = 100
  static let clocksPerCallMax = 32
  /// Of each list that joins failed calls to their retries.
  static let retryEntriesMax = 100_000
  static let operationsMax: Int = 100
  static let nameBytesMax: Int = 255
  /// Calls and their items that are judged together. A longer run is judged in parts.
  static let windowEntriesMax: Int = 200_000
  static let sightingsMax: Int = 400_000
  static let recentSightingsMax: Int = 1_000
  static let secondsMax: Int = 86_400
  static let findingsPerKindMax: Int = 50
  static let keysPerFindingMax: Int = 5
  static let keyCharactersMax: Int = 100
  static let diagramStepsMax = 12

  /// Attributes that the detectors of lost data judge together. A call counts as about twenty more.
  static let dataWeightMax = 1_000_000
  /// The same for the judge of leases, which needs all calls at once. That is about 100,000 small writes.
  static let instanceWeightMax = 2_000_000
  static let membersPerValueMax = 1_000
  static let innerPathsMax = 16
  static let namesPerItemMax = 64
  /// How far a detector looks back or ahead among the calls of one item.
  static let nearEventsMax = 64
  static let gapsPerShardMax = 100
}
