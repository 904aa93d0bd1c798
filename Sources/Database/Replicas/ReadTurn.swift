public import Environment

/// When a page of Query or Scan that takes long ends where it is, and says where the next one begins.
public struct PageEnd: Sendable {
  /// Since its first slice.
  public var timeMin = Span.milliseconds(200)
  /// A page with a cheap filter or none has looked at that many items. So a small table is answered whole, even if the
  /// process stood still meanwhile.
  public var itemsMin = 1_000

  public init() {}

  /// A coordinator gives a page up after 2 s, so one with few items has to end before that too. A process that stood
  /// still has made only one slice longer.
  public func isReached(after time: Span, slices: Int, items: Int, isCheap: Bool) -> Bool {
    if items >= itemsMin || !isCheap { return time >= timeMin }
    return time >= Span.seconds(1) && slices >= 16
  }
}

/// What one turn of a node gives to reads: one for all of its replicas, so that a turn stays short whatever clients ask for.
public struct ReadTurn {
  public let clock: () -> Instant
  /// Connections whose peers have not taken the answers that they were sent. What is read for them waits, because it would
  /// only fill memory.
  let blocked: Set<UInt64>
  let pageEnd: PageEnd
  /// For reads of single items and of streams.
  var items: TimeSlice
  /// Pages have their share of each turn, however many other reads there are. Nil before the first one.
  private var pagesEndAt: Instant?
  /// Pages that take long have rested since the turn in which they were last read.
  let mayReadLongPages: Bool
  /// How long they were read in this turn.
  public internal(set) var longPagesTook = Span.zero

  private static let itemsMax = Span.milliseconds(4)
  private static let pagesMax = Span.milliseconds(2)

  /// Begins now.
  ///
  /// - Parameter longPagesRestUntil: they are not read before.
  public init(
    blocked: Set<UInt64> = [], longPagesRestUntil: Instant = .zero, pageEnd: PageEnd = PageEnd(),
    clock: @escaping () -> Instant
  ) {
    self.clock = clock
    self.blocked = blocked
    self.pageEnd = pageEnd
    let now = clock()
    mayReadLongPages = longPagesRestUntil <= now
    items = TimeSlice(Self.itemsMax, from: now, clock: clock)
  }

  mutating func hasTimeForPages(at now: Instant) -> Bool {
    let end = pagesEndAt ?? now + Self.pagesMax
    pagesEndAt = end
    return now < end
  }

  func isBlocked(_ to: ReplyTo) -> Bool {
    guard !blocked.isEmpty, case .connection(let connection, _) = to else { return false }
    return blocked.contains(connection)
  }
}
