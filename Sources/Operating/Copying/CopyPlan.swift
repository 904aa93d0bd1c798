/// What `gantry copy` was asked to do.
package struct CopyPlan: Sendable {
  /// By the source's name, the target's. Empty: all tables, under their own names.
  package var tables: [String: String] = [:]
  package var folder: String = ""
  package var segments: Int = 1
  /// How long a write may take to land after it was sent.
  package var settleMs: Int = 0
  package var overwrites: Bool = false
  package var onlyCompares: Bool = false
  /// The run will end before its first change, so the state folder is only read.
  package var isDryRun = false
  package var haveWritesStopped: Bool = false
  /// Whether a person at a terminal can say that writes have stopped.
  package var isInteractive: Bool = false

  package init() {}

  /// How long a change may take to show in the stream of another service. Alternator's default is 10 s.
  var streamDelayMs: Int { min(settleMs, 15_000) }
}

/// Every bound of a copy.
enum CopyLimits {
  /// Limits of the API.
  static let writesPerBatchMax: Int = 25
  static let keysPerBatchMax: Int = 100

  static let batchesPerPageMax: Int = 8
  static let scannedTablesMax: Int = 2
  static let shardsAtOnceMax: Int = 32
  /// A shard with a backlog then gives way to the others.
  static let shardTurnMs: Int = 2_000
  static let doubtfulKeysMax: Int = 10_000
  static let namedDifferencesMax: Int = 20
  /// Of a table in one run, if its stream loses records.
  static let scansMax: Int = 3
  /// How long a service may be away: before its first answer, and after it.
  static let firstPatienceMs: Int = 3_000
  static let patienceMs: Int = 600_000
  static let retryDelayMsMax: Int = 2_000
  static let progressIntervalSeconds: Int = 5
}

package struct CopyError: Error, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }
}
