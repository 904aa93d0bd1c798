import Environment
import Messages
import Raft
import Replicas

/// Requests for one shard: those of coordinators, and changes that other shards and regions sent.
public struct ShardRequests: Equatable, Sendable {
  public var reads: UInt64 = 0
  public var writes: UInt64 = 0

  public init() {}
}

/// Counts what each shard is asked for on this node, so that one can see which is busiest. The counts belong to the node, not
/// to its replicas: they go on when a replica leaves and another one comes.
struct ShardActivity {
  /// By the number of the shard: shards are numbered without gaps.
  private var shards: [ShardRequests] = []
  /// The counts at the end of each of the last seconds, oldest first.
  private var seconds: [(at: Instant, shards: [ShardRequests])] = []
  /// Reads that replicas answered as followers which have left this node since.
  private var formerFollowerReads: [GroupID: UInt64] = [:]
  private(set) var keys: KeySampler = KeySampler()
  private var windowBeganAt: Instant?
  /// The age of the oldest stream record that a reader got, in this window and in the one before.
  private var streamLagsMs: (current: UInt64, former: UInt64) = (0, 0)
  /// By the number of the shard: the term in which this node last led it, and when that began.
  private var leaderships: [(term: Term, since: Instant)] = []

  /// For hot keys and the lag of stream readers.
  private static let window: Span = .seconds(5)
  private static let interval = Span.seconds(1)
  /// Rates are over so many intervals.
  private static let intervals = 10

  /// A replica of this node was asked.
  mutating func took(_ operation: Operation, _ group: GroupID) {
    if keys.picksNext() { keys.sample(operation, of: group.shard) }
    switch operation {
    case .get, .range, .stream: count(group) { $0.reads += 1 }
    case .write, .index, .region: count(group) { $0.writes += 1 }
    case .feature(let request) where request.has(.readOnly): count(group) { $0.reads += 1 }
    case .feature(let request) where request.has(.changesItems): count(group) { $0.writes += 1 }
    default: break
    }
  }

  private mutating func count(_ group: GroupID, _ change: (inout ShardRequests) -> Void) {
    let position = Int(group.rawValue)
    while shards.count <= position { shards.append(ShardRequests()) }
    change(&shards[position])
  }

  /// To be called with each tick.
  mutating func tick(_ replicas: [Replica], now: Instant) {
    for replica in replicas where replica.raft.isLeader { noteLeader(replica, now: now) }
    endWindowIfDue(now: now)
    if let last = seconds.last, now.since(last.at) < Self.interval { return }
    seconds.append((now, shards))
    if seconds.count > Self.intervals + 1 { seconds.removeFirst() }
  }

  /// Since the node started.
  func requests(of group: GroupID) -> ShardRequests { Self.requests(of: group, in: shards) }

  func requestsPerSecond(of group: GroupID, now: Instant) -> ShardRequests {
    var rates = ShardRequests()
    guard let first = seconds.first, now.since(first.at) >= Self.interval else { return rates }
    let (before, current) = (Self.requests(of: group, in: first.shards), requests(of: group))
    let milliseconds = now.since(first.at).nanoseconds / 1_000_000
    rates.reads = (current.reads - min(current.reads, before.reads)) * 1_000 / milliseconds
    rates.writes = (current.writes - min(current.writes, before.writes)) * 1_000 / milliseconds
    return rates
  }

  private static func requests(of group: GroupID, in shards: [ShardRequests]) -> ShardRequests {
    let position = Int(group.rawValue)
    return position < shards.count ? shards[position] : ShardRequests()
  }

  // MARK: Leaders, keys and stream readers

  private mutating func noteLeader(_ replica: Replica, now: Instant) {
    let position: Int = Int(replica.group.rawValue)
    while leaderships.count <= position { leaderships.append((0, now)) }
    if leaderships[position].term != replica.raft.term { leaderships[position] = (replica.raft.term, now) }
  }

  /// Nil unless the replica leads.
  func leadership(of status: ReplicaStatus, now: Instant) -> Span? {
    guard status.role == .leader else { return nil }
    let position: Int = Int(status.shard.rawValue)
    guard position < leaderships.count, leaderships[position].term == status.term else { return .zero }
    return now.since(leaderships[position].since)
  }

  private mutating func endWindowIfDue(now: Instant) {
    guard let began: Instant = windowBeganAt else {
      windowBeganAt = now
      return
    }
    guard now.since(began) >= Self.window else { return }
    keys.endWindow(lasting: now.since(began))
    streamLagsMs = (0, streamLagsMs.current)
    windowBeganAt = now
  }

  /// A reader gets a page of a stream.
  mutating func handedOut(_ page: StreamPage, wallTimeMs: WallTimeMs?) {
    guard let madeMs: UInt64 = page.records.first?.timeMs, let wallTimeMs, wallTimeMs > madeMs else { return }
    streamLagsMs.current = max(streamLagsMs.current, wallTimeMs - madeMs)
  }

  var streamReaderLagMs: UInt64 { max(streamLagsMs.current, streamLagsMs.former) }

  // MARK: Reads of followers

  /// A replica leaves this node that has answered so many.
  mutating func left(_ group: GroupID, followerReads: UInt64) {
    formerFollowerReads[group, default: 0] += followerReads
  }

  /// What the group's earlier replicas on this node answered.
  func followerReadsBefore(_ group: GroupID) -> UInt64 { formerFollowerReads[group, default: 0] }
}
