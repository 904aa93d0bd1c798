internal import FHIRModel
internal import Synchronization

struct CodingJob: Hashable {
  let datastore: String
  let key: ResourceKey
  /// Whether the document was there when this server started. Only then does it replace the codes of another table, so
  /// servers with different tables come to rest.
  let isBacklog: Bool
}

/// The documents that wait for a program or for another attempt. A new server finds them again by itself.
final class CodingQueue: Sendable {
  struct Entry {
    fileprivate var due = ContinuousClock.now
    fileprivate var pauseSeconds = 1
    /// Of the last attempt.
    fileprivate(set) var failure: CodingFailure?
  }

  private let entries = Mutex([CodingJob: Entry]())

  var count: Int { entries.withLock { $0.count } }

  /// An archived file is no fault of the service.
  var trouble: CodingFailure? { entries.withLock { $0.values.lazy.compactMap(\.failure).first { $0 != .archived } } }

  /// New documents come before the backlog.
  var next: (key: CodingJob, value: Entry)? {
    let now = ContinuousClock.now
    return entries.withLock {
      $0.lazy.filter { $0.value.due <= now }.min {
        $0.key.isBacklog == $1.key.isBacklog ? $0.value.due < $1.value.due : $1.key.isBacklog
      }
    }
  }

  func add(_ job: CodingJob) { entries.withLock { $0[job, default: Entry()].due = .now } }

  /// A job that was added again meanwhile stays.
  func finish(_ job: CodingJob, _ taken: Entry, failure: CodingFailure?) {
    let pause = min(2 * taken.pauseSeconds, CodingLimits.retrySecondsMax)
    let retry = failure.map { Entry(due: .now + .seconds(taken.pauseSeconds), pauseSeconds: pause, failure: $0) }
    entries.withLock { if $0[job]?.due == taken.due { $0[job] = retry } else { $0[job]?.failure = failure } }
  }
}
