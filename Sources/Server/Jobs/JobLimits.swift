/// Every bound of jobs.
package enum JobLimits {
  /// Jobs that one coordinator runs at once. Others wait.
  static let threadsMax: Int = 4
  /// Jobs of one kind that have not ended. DynamoDB allows as many restores and imports.
  package static let openMax: Int = 50
  /// Ended jobs of one kind that are remembered, and for how long.
  static let endedMax: Int = 200
  static let endedRetentionMs: UInt64 = 90 * 24 * 60 * 60 * 1_000

  static let tickMs: Int64 = 100
  static let heartbeatMs: UInt64 = 1_000
  /// A holder stops when it has not renewed its lease for this long.
  static let leaseMs: UInt64 = 8_000
  /// Another coordinator takes a job whose record has not changed for this long.
  static let takeoverMs: UInt64 = 10_000
  /// A table is made before the record of its job. One that stays without a job for this long is deleted.
  static let orphanMs: UInt64 = 30_000
  /// How often a change of a record is made again because another change came first.
  static let recordTriesMax: Int = 100

  /// Runs of a job that end with an error, without progress in between. The pause doubles from the first.
  static let runsMax: Int = 5
  static let firstPauseMs: Int = 1_000
  /// For how long writes are repeated that no shard takes, and an object store is waited for.
  static let stallMs: UInt64 = 10 * 60 * 1_000

  /// The more a loader sorts at once, the fewer pages of the stores each batch touches.
  static let loadBufferBytes: Int = 48 << 20
  static let loadBatchBytes: Int = 128 << 10
}
