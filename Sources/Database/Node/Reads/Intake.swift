import DequeModule
import Environment
import Messages
import Replicas

/// Requests on their way into the replicas. They go in at once until a turn has spent its time on them; the others wait, in
/// order, for the turns that follow. So neither large batches nor long expressions keep a node from its heartbeats.
struct Intake {
  private var waiting = Deque<(request: Request, to: ReplyTo)>()
  /// Nil before the turn's first request.
  private var time: TimeSlice?
  private var isOver = false

  private static let timeMax = Span.milliseconds(5)

  var isEmpty: Bool { waiting.isEmpty }
  var count: Int { waiting.count }

  mutating func take(
    _ request: Request, from connection: UInt64, _ clock: @escaping () -> Instant, _ submit: (Request, ReplyTo) -> Void
  ) {
    let to = ReplyTo.connection(connection, request: request.id)
    guard waiting.isEmpty, !isOver else {
      Probes.hit(.requestWaitsForAnotherTurn)
      return waiting.append((request, to))
    }
    self.submit(request, to, clock, submit)
  }

  /// Submits waiting requests at the end of a turn: as many as time allows, and at least one.
  mutating func nextTurn(_ clock: @escaping () -> Instant, _ submit: (Request, ReplyTo) -> Void) {
    begin()
    while !isOver, let next = waiting.popFirst() { self.submit(next.request, next.to, clock, submit) }
    begin()
  }

  private mutating func begin() {
    time = nil
    isOver = false
  }

  private mutating func submit(
    _ request: Request, _ to: ReplyTo, _ clock: @escaping () -> Instant, _ submit: (Request, ReplyTo) -> Void
  ) {
    var time = time ?? TimeSlice(Self.timeMax, from: clock(), clock: clock)
    submit(request, to)
    switch request.operation {
    // Expressions and transactions work on stored items, which may be large however small the request is.
    case .write(let write) where write.readsItem: isOver = time.isOverNow()
    case .feature: isOver = time.isOverNow()
    default: isOver = time.isOver(afterBytes: request.operation.bytesCarried)
    }
    self.time = time
  }

  /// Nobody waits for answers on that connection any more. Changes still take effect, as if they had gone in at once.
  mutating func forgetReads(of connection: UInt64) {
    waiting.removeAll { request, to in
      guard case .connection(connection, _) = to else { return false }
      return request.operation.isRead
    }
  }
}
