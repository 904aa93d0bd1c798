import DequeModule
import Environment
import Messages

/// Bounds the bytes that are under way on one link, so that its node never has a long queue. The surplus waits here, where
/// tables take turns and a call can still be refused without effect.
struct Window {
  private struct Queue {
    let table: TableID
    var calls = Deque<(call: PendingCall, bytes: Int, since: Instant)>()
    /// The queue with the fewest goes next.
    var servedBytes: Int
    /// Until then its calls get little patience, because others have just waited in vain.
    var overloadedUntil = Instant.zero
  }

  /// A link of 100 Mbit/s carries it twice within a call's first attempt.
  static let bytesMax = 2 << 20
  /// A queue that does not empty within this time is no burst.
  private static let patience = Span.seconds(1)
  private static let patienceUnderOverload = Span.milliseconds(100)
  /// A longer time without an answer is an outage and no overload. Calls wait for its end.
  private static let answerGapMax = Span.milliseconds(500)

  private var bytesUnderWay = 0
  private var queues: [Queue] = []
  private var answeredAt = Instant.zero
  /// Since then answers have come without a gap.
  private var flowingSince = Instant.zero

  var hasQueue: Bool { !queues.isEmpty }
  private var hasRoom: Bool { bytesUnderWay < Self.bytesMax }
  /// A new call need not wait.
  var isFree: Bool { hasRoom && !hasQueue }

  func queueLength(of table: TableID) -> Int { queues.first { $0.table == table }?.calls.count ?? 0 }

  mutating func sent(bytes: Int) { bytesUnderWay += bytes }

  /// The request was answered or given up.
  mutating func ended(bytes: Int) { bytesUnderWay -= bytes }

  mutating func answered(now: Instant) {
    if now.since(answeredAt) > Self.answerGapMax { flowingSince = now }
    answeredAt = now
  }

  mutating func append(_ call: PendingCall, bytes: Int, of table: TableID, now: Instant) {
    let place = queues.firstIndex { $0.table == table } ?? queues.count
    if place == queues.count { queues.append(Queue(table: table, servedBytes: queues.map(\.servedBytes).min() ?? 0)) }
    queues[place].calls.append((call, bytes, now))
  }

  /// The call whose turn it is; nil while there is no room.
  mutating func takeNext() -> PendingCall? {
    guard hasRoom, let place = queues.indices.min(by: { queues[$0].servedBytes < queues[$1].servedBytes }) else {
      return nil
    }
    let (call, bytes, _) = queues[place].calls.removeFirst()
    queues[place].servedBytes += bytes
    if queues[place].calls.isEmpty { queues.remove(at: place) }
    return call
  }

  /// Takes out the calls that have waited too long although the node answers.
  mutating func takeSurplus(now: Instant) -> [PendingCall] {
    guard now.since(answeredAt) <= Self.answerGapMax else { return [] }
    var surplus: [PendingCall] = []
    for place in queues.indices {
      let patience = now < queues[place].overloadedUntil ? Self.patienceUnderOverload : Self.patience
      while let first = queues[place].calls.first, now.since(max(first.since, flowingSince)) > patience {
        surplus.append(queues[place].calls.removeFirst().call)
        queues[place].overloadedUntil = now + Self.patience
      }
    }
    queues.removeAll { $0.calls.isEmpty }
    return surplus
  }
}
