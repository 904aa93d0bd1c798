internal import Load

/// How well the application's reads and writes were served. An operation is one call of an SDK with all its retries.
package struct ServiceLevel: Sendable, Equatable {
  package struct Wait: Sendable, Equatable {
    package var fromSeconds: Double
    package var toSeconds: Double

    package var seconds: Double { toSeconds - fromSeconds }
  }

  package var operations = 0
  package var p99Ms = 0.0
  /// The slowest operation, or the longest time from a failure to the next good answer of its kind.
  package var longestWait: Wait?
  /// For reads, writes and streams: the first failed call that no good answer followed.
  package var unanswered: [Wait] = []
  var settledFailures = 0
  var failureSeconds: [Double] = []

  /// - Parameter end: when the drill began to end the command, which breaks the calls under way.
  package func failures(before end: Double) -> Int { settledFailures + failureSeconds.count { $0 < end } }
}

/// Joins attempts to operations as they end, in bounded memory.
struct ServiceTally {
  private typealias Wait = ServiceLevel.Wait

  private static let openMax = 100_000
  /// An application that sends a condition expects these answers.
  private static let expectedErrors: Set = [
    "ConditionalCheckFailedException", "TransactionCanceledException", "DuplicateItemException", "DuplicateItem",
  ]

  private var times = Times()
  /// Failed operations that the SDK may still retry.
  private var open: [Int: [Wait]] = [:]
  private var openCount = 0
  private var settledFailures = 0
  private var firstFailures: [CallKind: Wait] = [:]
  private var longest: Wait?

  mutating func add(_ call: RecordedCall, error: String?) {
    guard call.kind != .control else { return }
    var wait = Wait(fromSeconds: call.fromSeconds, toSeconds: call.toSeconds)
    let key = call.invocation ?? call.request
    if call.invocation != nil || call.isMarkedAsRetry, let earlier = open[key]?.popLast() {
      wait.fromSeconds = min(wait.fromSeconds, earlier.fromSeconds)
      openCount -= 1
      if open[key]?.isEmpty == true { open[key] = nil }
    }
    if !call.ending.isFailure, error.map(Self.expectedErrors.contains) ?? true {
      settle(wait)
      guard let failure = firstFailures.removeValue(forKey: call.kind) else { return }
      return note(Wait(fromSeconds: failure.fromSeconds, toSeconds: call.toSeconds))
    }
    firstFailures[call.kind] = firstFailures[call.kind] ?? wait
    if openCount < Self.openMax {
      open[key, default: []].append(wait)
      openCount += 1
    } else {
      settledFailures += 1
      settle(wait)
    }
  }

  func level(origin: Double) -> ServiceLevel {
    func moved(_ wait: Wait) -> Wait {
      Wait(fromSeconds: wait.fromSeconds - origin, toSeconds: wait.toSeconds - origin)
    }
    var all = self
    let failed = open.values.joined()
    for wait in failed { all.settle(wait) }
    return ServiceLevel(
      operations: all.times.count, p99Ms: all.times.milliseconds(at: 0.99), longestWait: all.longest.map(moved),
      unanswered: firstFailures.values.map(moved).sorted { $0.fromSeconds < $1.fromSeconds },
      settledFailures: settledFailures, failureSeconds: failed.map { $0.toSeconds - origin }.sorted())
  }

  private mutating func settle(_ wait: Wait) {
    times.record(UInt64(max(0, wait.seconds) * 1e9))
    note(wait)
  }

  private mutating func note(_ wait: Wait) {
    if wait.seconds > longest?.seconds ?? -1 { longest = wait }
  }
}
