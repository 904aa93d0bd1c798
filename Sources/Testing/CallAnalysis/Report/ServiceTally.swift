internal import ReportKit

/// How well the application's reads and writes were served. An operation is one call with all its retries.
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
  /// Failed calls that the application made again with success.
  package var ownRetries = 0
  /// Those of them whose retry may be a new operation.
  package var unclearRetries = 0
  /// Those of the unclear ones that only the data can confirm.
  package var unclearChanges = 0
  var settledFailures = 0
  var failureSeconds: [Double] = []

  /// - Parameter end: when the drill began to end the command, which breaks the calls under way.
  package func failures(before end: Double) -> Int { settledFailures + failureSeconds.count { $0 < end } }
}

/// Joins attempts to operations as they end, in bounded memory.
struct ServiceTally {
  private typealias Wait = ServiceLevel.Wait

  private static let openMax = ApplicationLimits.retryEntriesMax
  /// An application that sends a condition expects these answers.
  private static let expectedErrors: Set = [
    "ConditionalCheckFailedException", "TransactionCanceledException", "DuplicateItemException", "DuplicateItem",
  ]

  private var times = Times()
  /// Failed operations that the SDK may still retry.
  private var open: [Int: [OwnRetries.Operation]] = [:]
  /// Good operations that may be the application's own retries.
  private var sequels: [OwnRetries.Operation] = []
  /// By subject.
  private var lastFailureSeconds: [Int: Double] = [:]
  /// By subject and by content.
  private var successes: [Int: Int] = [:]
  /// By partition.
  private var lastReadSeconds: [Int: Double] = [:]
  private var work = WorkCounts()
  /// The run that each instance is in.
  private var openRuns: [Int: Int] = [:]
  private var runCount = 0
  private var cutRuns: Set<Int> = []
  private var openCount = 0
  private var settledFailures = 0
  private var firstFailures: [CallKind: Wait] = [:]
  private var longest: Wait?

  mutating func add(_ call: RecordedCall, error: String?) {
    guard call.kind != .control else { return }
    var wait = Wait(fromSeconds: call.fromSeconds, toSeconds: call.toSeconds)
    let key = call.invocation ?? call.request
    if call.invocation != nil || call.isMarkedAsRetry, let earlier = open[key]?.popLast() {
      wait.fromSeconds = min(wait.fromSeconds, earlier.wait.fromSeconds)
      openCount -= 1
      if open[key]?.isEmpty == true { open[key] = nil }
    }
    let partitions = call.uses.compactMap(\.partition)
    if call.kind == .read, call.ending == .done {
      if lastReadSeconds.count >= Self.openMax { lastReadSeconds = [:] }
      for partition in partitions { lastReadSeconds[partition] = call.toSeconds }
    }
    let operation = OwnRetries.Operation(
      wait: wait, run: run(of: call.instance), likeness: call.likeness,
      hasFailed: call.ending.isFailure || error.map(Self.expectedErrors.contains) == false,
      isDone: call.ending == .done, addsUp: call.protection == .missing,
      readSeconds: call.kind == .write ? partitions.compactMap { lastReadSeconds[$0] }.max() : nil)
    if !operation.hasFailed {
      add(success: operation)
      guard let failure = firstFailures.removeValue(forKey: call.kind) else { return }
      return note(Wait(fromSeconds: failure.fromSeconds, toSeconds: call.toSeconds))
    }
    firstFailures[call.kind] = firstFailures[call.kind] ?? wait
    if openCount < Self.openMax {
      open[key, default: []].append(operation)
      if lastFailureSeconds.count >= Self.openMax { lastFailureSeconds = [:] }
      lastFailureSeconds[operation.subject] = call.toSeconds
      openCount += 1
    } else {
      settledFailures += 1
      settle(wait)
    }
  }

  /// A command that was killed and started again goes on with the same work.
  mutating func endRun(of instance: Int = 1, wasCutShort: Bool) {
    if wasCutShort { cutRuns.insert(run(of: instance)) } else { openRuns[instance] = nil }
  }

  private mutating func run(of instance: Int) -> Int {
    if let run = openRuns[instance] { return run }
    openRuns[instance] = runCount
    runCount += 1
    return runCount - 1
  }

  func level(origin: Double) -> ServiceLevel {
    func moved(_ wait: Wait) -> Wait {
      Wait(fromSeconds: wait.fromSeconds - origin, toSeconds: wait.toSeconds - origin)
    }
    var all = self
    var level = ServiceLevel(settledFailures: settledFailures)
    for failure in open.values.joined() { all.work.add(failure) }
    let paces = all.work.paces(wholeRuns: Set(0..<runCount).subtracting(cutRuns).subtracting(openRuns.values))
    let retries = OwnRetries(sequels + open.values.joined(), paces: paces, successes: successes)
    for chain in retries.chains {
      guard let last = chain.last, !last.hasFailed else {
        for operation in chain { all.settle(operation.wait) }
        level.failureSeconds += chain.map { $0.wait.toSeconds - origin }
        continue
      }
      all.settle(Wait(fromSeconds: chain[0].wait.fromSeconds, toSeconds: last.wait.toSeconds))
      let certainties = chain.dropLast().map { retries.certainty(that: last, retries: $0) }
      level.ownRetries += certainties.count
      level.unclearRetries += certainties.count { $0 != .sure }
      level.unclearChanges += certainties.count { $0 == .needsDataCheck }
    }
    level.operations = all.times.count
    level.p99Ms = all.times.milliseconds(at: 0.99)
    level.longestWait = all.longest.map(moved)
    level.unanswered = firstFailures.values.map(moved).sorted { $0.fromSeconds < $1.fromSeconds }
    return level
  }

  private mutating func add(success: OwnRetries.Operation) {
    work.add(success)
    for key in [success.subject, success.content] where successes.count < Self.openMax || successes[key] != nil {
      successes[key, default: 0] += 1
    }
    let pause = success.wait.fromSeconds - (lastFailureSeconds[success.subject] ?? -.infinity)
    guard pause < RecordedRun.patienceSeconds, sequels.count < Self.openMax else { return settle(success.wait) }
    sequels.append(success)
  }

  private mutating func settle(_ wait: Wait) {
    times.record(UInt64(max(0, wait.seconds) * 1e9))
    note(wait)
  }

  private mutating func note(_ wait: Wait) {
    if wait.seconds > longest?.seconds ?? -1 { longest = wait }
  }
}
