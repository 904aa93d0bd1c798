internal import DequeModule
internal import Environment

/// Holds operations back whose key has enough of them under way already. Pure.
///
/// A history is judged key by key, and a checker can only judge so many operations of one key at a time. Where a shard
/// gives no answer, an open loop would pile them up without end. So those that are due meanwhile wait here, without a
/// client; they wait for their key alone, and operations on other keys go on.
struct KeyQueues {
  struct Held {
    var operation: LoadOperation
    /// When it was due.
    var intended: Instant
    var isMeasured: Bool
  }

  /// Under way on one key at a time.
  private let runningMax: Int
  private var running: [String: Int] = [:]
  private var held: [String: Deque<Held>] = [:]
  /// Operations that wait here.
  private(set) var count = 0

  init(runningMax: Int) { self.runningMax = runningMax }

  /// Begins an operation on a key, or keeps it; false where it is kept.
  mutating func begin(_ operation: Held, on key: String) -> Bool {
    guard running[key, default: 0] >= runningMax else {
      running[key, default: 0] += 1
      return true
    }
    held[key, default: []].append(operation)
    count += 1
    return false
  }

  /// An operation on the key has ended. Returns the one that begins in its place; nil where none waits.
  mutating func end(_ key: String) -> Held? {
    guard let next = held[key]?.popFirst() else {
      running[key, default: 1] -= 1
      return nil
    }
    count -= 1
    return next
  }

  /// Measured operations that wait.
  var measuredCount: Int { held.values.reduce(0) { $0 + $1.count { $0.isMeasured } } }

  /// Measured operations that wait and were due before a time.
  func measured(before time: Instant) -> [LoadOperation] {
    held.values.flatMap { $0.filter { $0.isMeasured && $0.intended < time }.map(\.operation) }
  }

  /// When the one was due that waits longest.
  var oldest: Instant? { held.values.compactMap(\.first?.intended).min() }
}
