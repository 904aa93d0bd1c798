/// Every bound of users, keys and sessions.
enum AccessLimits {
  /// How often each loop asks the metadata group whether its list of users is current.
  static let confirmIntervalMs: Int64 = 200
  /// How long a request waits for a newer list before it is refused, and how many may wait on a loop.
  static let waitMsMax: UInt64 = 1_000
  static let waitingMax: Int = 256
  /// Their bodies together. The server no longer counts those whose clients have left.
  static let waitingBytesMax: Int = 32 << 20

  static let directoryBytesMax: Int = 2 << 20
  static let recordBytesMax: Int = 48 << 10
  static let requestBytesMax: Int = 128 << 10
  static let keysPerUserMax: Int = 16
  static let tagsMax: Int = 50
  static let lifetimeSeconds: ClosedRange<Int> = 0...(3_650 * 86_400)
  /// Of a change that meets other changes.
  static let attemptsMax: Int = 16

  /// As in STS.
  static let sessionSeconds: ClosedRange<Int> = 900...43_200
  static let sessionSecondsDefault: Int = 3_600
  static let sessionPolicyBytesMax: Int = 2_048
  static let tokenBytesMax: Int = 6_144
}
