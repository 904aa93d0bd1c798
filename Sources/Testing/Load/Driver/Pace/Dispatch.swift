internal import DequeModule
internal import Environment

/// Decides which client begins an operation when. Pure: told the time, it says what is due.
///
/// An open loop's operations are due by a schedule alone. One that finds no client free waits, and its latency counts
/// from when it was due: a service that stands still for a second makes a second's worth of operations late, and the
/// report says so. What waits is two numbers, so the queue needs no bound. An open loop takes more clients where none is
/// free, up to a bound: those that wait for a part of the service that is dead keep nobody from the rest. A closed loop
/// begins an operation when a client is free, and so asks less of a service that is slow.
struct Dispatch {
  struct Start: Equatable {
    var client: Int
    /// When the operation was due; nil in a closed loop, where that is when it is sent.
    var intended: Instant?
    /// False in the warm-up.
    var isMeasured: Bool
  }

  struct Window: Equatable {
    var start: Instant
    /// Where the warm-up ends.
    var measuredStart: Instant
    /// Nothing begins from here on.
    var end: Instant
  }

  /// This thread's operations are those whose number leaves `thread` when divided by `threads`.
  struct Share: Equatable {
    var thread = 0
    var threads = 1
  }

  private var schedule: ArrivalSchedule?
  private let share: Share
  private var window: Window
  /// Measured operations that may still begin; nil: no bound.
  private var remaining: Int?
  /// Clients of the beginning, the one that was free longest first.
  private var free: Deque<Int>
  /// Clients that were added since, the one used last at the end.
  private var spare: [Int] = []
  private let firstClients: Int
  private let clientsMax: Int
  /// The clients so far; they are numbered from 0.
  private(set) var clients: Int
  private var number: Int
  private var due: Instant?
  /// Whether clients may be added now. One that is free soon is better than a connection that a busy service has to take.
  var mayAddClients = true

  /// - Parameters:
  ///   - schedule: from the window's start; nil: a closed loop.
  ///   - clientsMax: of an open loop, how many clients there may be where `clients` are not enough; nil: no more.
  ///   - operations: measured ones of this share, at most.
  init(
    _ schedule: ArrivalSchedule?, clients: Int, clientsMax: Int? = nil, window: Window, share: Share = Share(),
    operations: Int? = nil
  ) {
    self.schedule = schedule
    self.share = share
    self.window = window
    self.clients = clients
    firstClients = clients
    self.clientsMax = schedule == nil ? clients : max(clients, clientsMax ?? clients)
    remaining = operations
    free = Deque(0..<clients)
    number = share.thread
    findDue()
  }

  /// Takes a free client for an operation that is due; nil where there is none of one or the other.
  mutating func next(at now: Instant) -> Start? {
    guard hasClient, !isSpent(at: now) else { return nil }
    let intended = schedule == nil ? now : due
    guard let intended, intended <= now else { return nil }
    let isMeasured = intended >= window.measuredStart
    if isMeasured, let remaining { self.remaining = remaining - 1 }
    let start = Start(
      client: takeClient(), intended: schedule == nil ? nil : intended, isMeasured: isMeasured)
    advance()
    return start
  }

  private var hasClient: Bool { !free.isEmpty || !spare.isEmpty || (mayAddClients && clients < clientsMax) }

  private mutating func takeClient() -> Int {
    if let client = free.popFirst() ?? spare.popLast() { return client }
    clients += 1
    return clients - 1
  }

  /// The client has done its operation. Of the first ones the one that was free longest is taken next.
  mutating func release(_ client: Int) {
    if client < firstClients { free.append(client) } else { spare.append(client) }
  }

  /// When to ask again: the next operation that a client is free for; nil where only a released client brings one.
  func wakeAt(_ now: Instant) -> Instant? {
    schedule != nil && hasClient && !isSpent(at: now) ? due : nil
  }

  /// Nothing begins from now on.
  mutating func stop(at now: Instant) { window.end = min(window.end, now) }

  /// Whether nothing can begin any more, whoever is free.
  func isSpent(at now: Instant) -> Bool {
    now >= window.end || remaining == 0 || (schedule != nil && due == nil)
  }

  var isIdle: Bool { free.count + spare.count == clients }

  /// Operations that are due and have not begun, and when the first of them was due; nil where there is none.
  func overdue(at now: Instant) -> (operations: Int, since: Instant)? {
    guard let schedule, let due, due <= now else { return nil }
    let all = schedule.count(until: min(now, window.end).since(window.start))
    return (max(1, (all - number + share.threads - 1) / share.threads), due)
  }

  /// Whether all the operations that were allowed have begun.
  var hasBegunAll: Bool { remaining == 0 }

  /// Measured operations that were due before the end, or before now, and did not begin. The dispatch is of no use
  /// afterwards.
  mutating func takeMissed(at now: Instant) -> Int {
    let end = min(window.end, now)
    var missed = 0
    while let due, due < end, remaining.map({ missed < $0 }) ?? true {
      if due >= window.measuredStart { missed += 1 }
      advance()
    }
    return missed
  }

  private mutating func advance() {
    guard schedule != nil else { return }
    number += share.threads
    findDue()
  }

  private mutating func findDue() {
    let offset = schedule?.due(number)
    due = offset.map { window.start + $0 }.flatMap { $0 < window.end ? $0 : nil }
  }
}
