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
  private var waitingBytes = 0

  private static let timeMax = Span.milliseconds(5)
  /// Each loop of a coordinator sends a few MiB at a time, so only very many of them come near this.
  static let bytesMax = 64 << 20

  var isEmpty: Bool { waiting.isEmpty }
  var count: Int { waiting.count }

  func hasRoom(for request: Request) -> Bool {
    waitingBytes == 0 || waitingBytes + request.operation.bytesCarried <= Self.bytesMax
  }

  mutating func take(
    _ request: Request, from connection: UInt64, _ clock: @escaping () -> Instant, _ submit: (Request, ReplyTo) -> Void
  ) {
    let to = ReplyTo.connection(connection, request: request.id)
    guard waiting.isEmpty, !isOver else {
      Probes.hit(.requestWaitsForAnotherTurn)
      waitingBytes += request.operation.bytesCarried
      return waiting.append((request, to))
    }
    self.submit(request, to, clock, submit)
  }

  /// Submits waiting requests at the end of a turn: as many as time allows, and at least one.
  mutating func nextTurn(_ clock: @escaping () -> Instant, _ submit: (Request, ReplyTo) -> Void) {
    begin()
    while !isOver, let next = waiting.popFirst() {
      waitingBytes -= next.request.operation.bytesCarried
      self.submit(next.request, next.to, clock, submit)
    }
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

  /// Drops the reads that nobody waits for any more, and returns where their answers would have gone. Changes still take
  /// effect, as if they had gone in at once.
  mutating func dropReads(where isUnwanted: (ReplyTo) -> Bool) -> [ReplyTo] {
    var dropped: [ReplyTo] = []
    waiting.removeAll { request, to in
      guard request.operation.isRead, isUnwanted(to) else { return false }
      waitingBytes -= request.operation.bytesCarried
      dropped.append(to)
      return true
    }
    return dropped
  }
}
