import Synchronization

/// What a job's thread and its loop tell each other without waiting.
final class JobSignals: Sendable {
  /// Ascending by weight.
  enum Interruption: Comparable, Sendable { case cancelled, leaseLost, stopping }

  private let reason: Mutex<Interruption?> = Mutex(nil)
  private let newest: Mutex<[UInt8]?> = Mutex(nil)

  var interruption: Interruption? { reason.withLock { $0 } }

  func interrupt(_ new: Interruption) { reason.withLock { $0 = max($0 ?? new, new) } }

  /// The progress that the next change of the record stores.
  var progress: [UInt8]? { newest.withLock { $0 } }

  func report(_ progress: [UInt8]) { newest.withLock { $0 = progress } }
}
