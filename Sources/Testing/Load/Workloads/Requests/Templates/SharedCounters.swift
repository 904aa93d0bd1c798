internal import Synchronization

/// The counters of `{next:NAME}`, for all threads of one workload.
final class SharedCounters: Sendable, Equatable {
  /// Ten digits. It is random, so that a run does not meet the items of earlier ones.
  private let start = Int.random(in: 1_000_000_000..<8_000_000_000)
  private let uses = Mutex<[String: Int]>([:])

  /// They are the state of a run, and make no two workloads differ.
  static func == (left: SharedCounters, right: SharedCounters) -> Bool { true }

  func next(_ name: String) -> Int {
    uses.withLock { uses in
      defer { uses[name, default: 0] += 1 }
      return start + uses[name, default: 0]
    }
  }
}
