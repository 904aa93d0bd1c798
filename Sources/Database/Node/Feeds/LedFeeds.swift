import Bytes
import Environment
import Messages
import Replicas
import Shards

/// A sender of one reader, as ``LedFeeds`` needs it.
protocol TableSender {
  associatedtype Lane: ChangeLane
  var feed: FeedSender<Lane> { get }
  func canRead(_ shard: ShardMachine) -> Bool
}

/// What one reader keeps of a led shard.
struct LedFeeds<Sender: TableSender, Slice: Equatable> {
  /// Those of the tables that owe the reader something, ascending by table. A turn visits no others.
  var senders: [Sender] = []
  var filling = FeedFilling<Slice>()
  /// The senders of the other tables. They keep their pace, and what they know of their destinations.
  private var idle: [TableID: [Sender]] = [:]
  private var owing: [TableID] = []

  /// Sets aside the senders that are done, and takes back those that have work again.
  ///
  /// - Parameters:
  ///   - tables: those that owe the reader something, ascending.
  ///   - all: the reader's tables.
  /// - Returns: whether other tables owe something than at the last call.
  @discardableResult mutating func follow(owing tables: [TableID], of all: [TableID]) -> Bool {
    if idle.count > all.count {
      let kept = Set(all)
      idle = idle.filter { kept.contains($0.key) }
    }
    guard tables != owing else { return false }
    owing = tables
    var former = exchange(&senders, with: [])[...]
    for table in tables {
      while let sender = former.first, sender.feed.table <= table {
        if sender.feed.table == table { senders.append(sender) } else { setAside(sender) }
        former.removeFirst()
      }
      if let woken = idle.removeValue(forKey: table) { senders += woken }
    }
    for sender in former { setAside(sender) }
    return true
  }

  /// If changes still wait in the sender, their destination is gone.
  private mutating func setAside(_ sender: Sender) {
    if sender.feed.waitingCount == 0 { idle[sender.feed.table, default: []].append(sender) }
  }

  /// Where the senders of a table are in ``senders``, or belong.
  func positions(of table: TableID) -> Range<Int> {
    senders.countBefore { $0.feed.table < table }..<senders.countBefore { $0.feed.table <= table }
  }
}

extension LedShards {
  /// Whether another turn would carry more.
  func haveMore<Sender, Slice>(_ replicas: [Replica]) -> Bool where State == LedFeeds<Sender, Slice> {
    replicas.contains { replica in
      guard replica.isServing, let shard = replica.shard else { return false }
      return state(of: replica.group)?.senders.contains { $0.canRead(shard) } ?? false
    }
  }

  /// Changes that have not arrived, over all led shards.
  func waitingCount<Sender, Slice>() -> Int where State == LedFeeds<Sender, Slice> {
    reduce(0) { $0 + $1.senders.reduce(0) { $0 + $1.feed.waitingCount } }
  }

  /// Finds the sender and destination of a request; nil if the request was given up.
  ///
  /// It does not return the lane: while a copy of it lives, each change of the lane copies its whole queue.
  func sender<Sender, Slice>(of request: UInt64) -> (place: Int, position: Int, shard: ShardID)?
  where State == LedFeeds<Sender, Slice> {
    for place in indices {
      for position in self[place].senders.indices {
        if let shard = self[place].senders[position].feed.lane(of: request)?.shard { return (place, position, shard) }
      }
    }
    return nil
  }
}

/// Paces the entries that put a table's existing rows into its feed for a new reader, so that other work has room.
struct FeedFilling<Slice: Equatable> {
  /// The last proposed slice, and the progress at that time. The next slice waits until the progress has changed.
  private var last: (slice: Slice, state: FeedState.Filling)?
  private var proposedAt = Instant.zero

  private static var pause: Span { .milliseconds(4) }
  /// Nothing more is put into a feed while so many changes wait.
  static var waitingMax: Int { 1_024 }

  /// - Parameter patience: how long to wait for the last slice to show progress; nil: without limit. A filling that
  ///   restarts may look as if it had made none.
  func isDue(_ slice: Slice, _ state: FeedState.Filling, patience: Span? = nil, now: Instant) -> Bool {
    if let last, last.slice == slice, last.state == state, patience.map({ now.since(proposedAt) < $0 }) ?? true {
      return false
    }
    return now.since(proposedAt) >= Self.pause
  }

  mutating func proposed(_ slice: Slice, _ state: FeedState.Filling, now: Instant) {
    last = (slice, state)
    proposedAt = now
  }
}
