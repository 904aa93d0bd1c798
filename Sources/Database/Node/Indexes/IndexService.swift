import Catalog
public import Environment
import Journal
public import Messages
import Raft
import Replicas
import Shards

/// Maintains the indexes of the shards that the node leads. It sends changes to the shards that hold global indexes,
/// and fills new indexes. Each term starts from the shard's replicated state.
final class IndexService: NodeService, FeedReader {
  private unowned let node: Node
  private var led = LedShards<LedFeeds<IndexSender, BackfillSlice>>()
  private var numbers: RequestNumbers
  private lazy var firstMap = node.configuration.initialMap
  /// Changes that arrived at the shards of their rows.
  private(set) var changesCarried: UInt64 = 0
  /// How often a turn has worked on a table.
  private(set) var tableVisits: UInt64 = 0
  /// Changes arrived since the last look: more may be sent.
  private var hasNews = false
  var pace: IndexPace = IndexPace()
  /// A shard was behind at the last look, and could read on.
  private var hasUrgentWork: Bool = false

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    numbers = RequestNumbers(of: .indexes, from: firstRequest)
  }

  func left(_ replica: Replica, now: Instant) { led.forget(replica) }

  // MARK: Carrying

  func carry(now: Instant) -> Bool {
    guard !led.isEmpty || node.active.contains(where: { $0.hasIndexes }) else { return false }
    let hasAnswers = exchange(&hasNews, with: false)
    led.keep(among: node.active) { $0.hasIndexes }
    let isRound = !isPaused(now: now)
    var hasProposed = false
    var outgoing: [Request] = []
    var hasRead = false
    hasUrgentWork = false
    for replica in node.active {
      guard replica.hasIndexes, replica.isServing, let shard = replica.shard else { continue }
      if shard.owesIndexes { replica.keepActive() }
      let place = led.place(of: replica, new: LedFeeds())
      findSenders(place, shard)
      for position in led[place].senders.indices where led[place].senders[position].notice(shard, now: now) {
        hasRead = isRound
      }
      let reads = isRound || isBehind(place, shard)
      // An answer frees a lane, or lets a delete follow its put. That belongs to the round that is under way.
      guard reads || hasAnswers else { continue }
      if carry(place, replica, shard, &outgoing, reads: reads, now: now) { hasProposed = true }
      if fill(place, replica, shard, now: now) { hasProposed = true }
      if isBehind(place, shard), led[place].senders.contains(where: { $0.canRead(shard) }) { hasUrgentWork = true }
    }
    if hasRead { pace.beganRound(now: now, timeMs: timeMs(now)) }
    for request in outgoing where send(request, now: now) { hasProposed = true }
    return hasProposed
  }

  /// Leaves one sender for each table that owes its indexes something.
  private func findSenders(_ place: Int, _ shard: ShardMachine) {
    let owing = shard.indexRows.owingTables
    guard led[place].follow(owing: owing, of: shard.indexRows.carriedTables) else { return }
    for (position, table) in owing.enumerated() where led[place].positions(of: table).isEmpty {
      guard let state = shard.feed(of: table) else { fatalError("A table that owes changes has no feed.") }
      led[place].senders.insert(IndexSender(table: table, state), at: position)
    }
  }

  private func timeMs(_ now: Instant) -> WallTimeMs { node.clocks.wallTimeMs(at: now) ?? now.nanoseconds / 1_000_000 }

  /// Tests that ask for fresh indexes, or for a certain delay, get exactly that.
  private func isPaused(now: Instant) -> Bool {
    pace.isPaused(now: now, timeMs: timeMs(now)) && !node.configuration.hasFreshIndexes
      && node.configuration.indexDelay == .zero
  }

  /// Such a shard does not wait for a round: the pace would limit how fast it catches up.
  private func isBehind(_ place: Int, _ shard: ShardMachine) -> Bool {
    !shard.indexRows.tablesToFill.isEmpty || led[place].senders.contains(where: \.hasLeftRecords)
  }

  /// - Parameter reads: false: it only sends what was read before.
  private func carry(
    _ place: Int, _ replica: Replica, _ shard: ShardMachine, _ outgoing: inout [Request], reads: Bool, now: Instant
  ) -> Bool {
    let map = node.requests.shardMap
    var hasProposed = false
    node.ancestors.refresh(replica, now: now)
    let routes = IndexRoutes(map: map, firstMap: firstMap, laneStarts: shard.deleteLanes.starts)
    var senders = exchange(&led[place].senders, with: [])
    defer { led[place].senders = senders }
    func carry(_ sender: inout IndexSender) {
      let table = sender.table
      guard let state = shard.feed(of: table) else { return }
      tableVisits += 1
      sender.follow(map, state)
      do { if reads { try sender.read(shard, routes, now: now) } } catch { shard.cannotRead(error) }
      if !shard.holdsBack(OutgoingFeed(table)) {
        sender.send(from: replica.group.shard, batching, now: now) { shard, batch in
          outgoing.append(Request(id: numbers.take(), shard: shard, operation: .index(batch)))
          return outgoing[outgoing.count - 1].id
        }
      }
      if reads, let advance = sender.advance(now: now), replica.propose(.advance(advance)) {
        sender.proposed(advance, now: now)
        hasProposed = true
      }
      if startDeleteLanes(for: &sender, replica, shard) { hasProposed = true }
    }
    for position in senders.indices { carry(&senders[position]) }
    return hasProposed
  }

  private func startDeleteLanes(for sender: inout IndexSender, _ replica: Replica, _ shard: ShardMachine) -> Bool {
    let depth = sender.wantedLaneDepth
    guard depth > sender.askedLaneDepth, depth >= shard.deleteLanes.starts.count else { return false }
    let command: ShardCommand = depth == 0 ? .entry(StartDeleteLanes()) : .entry(DeepenDeleteLanes(to: UInt8(depth)))
    guard replica.propose(command) else { return false }
    sender.askedLaneDepth = depth
    return true
  }

  private var batching: IndexLane.Batching {
    IndexLane.Batching(
      delay: node.configuration.indexDelay,
      bytesMax: min(IndexLane.bytesMax, node.configuration.journal.segmentBytes / 8))
  }

  /// True if one of this node's own replicas got the request.
  private func send(_ request: Request, now: Instant) -> Bool {
    guard let leader = node.requests.leader(of: request.shard, now: now) else {
      // Nobody is known to lead now. The batch did not leave, and is tried again soon.
      learn(.refused(.notLeader(leader: nil)), to: request.id, by: node.configuration.node, now: now)
      return false
    }
    node.requests.ask(request, of: leader, now: now)
    return leader == node.configuration.node
  }

  let asker: RequestNumbers.Asker? = .indexes

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    node.feeds.answered()
    learn(response.answer, to: response.id, by: peer.node, now: now)
  }

  private func learn(_ answer: Answer, to request: UInt64, by peer: NodeID, now: Instant) {
    guard let (place, position, shard) = led.sender(of: request) else { return }
    let isNews = node.requests.learn(answer, of: shard, by: peer, now: now)
    guard case .indexed(let through) = answer else {
      return led[place].senders[position].failed(request, isHurried: isNews, now: now)
    }
    changesCarried += UInt64(led[place].senders[position].answered(request, through: through))
    hasNews = true
  }

  /// Shards that wait for a round ask for no turn: the next tick brings one.
  var hasMore: Bool {
    !led.isEmpty && (hasNews || hasUrgentWork || !isPaused(now: node.time) && led.haveMore(node.active))
  }

  // MARK: Filling

  private func fill(_ place: Int, _ replica: Replica, _ shard: ShardMachine, now: Instant) -> Bool {
    guard let table = shard.indexRows.tablesToFill.first, let slice = shard.indexRows.nextBackfill(of: table),
      let state = shard.feed(of: table)?.index(slice.index)?.filling, led[place].filling.isDue(slice, state, now: now)
    else { return false }
    let sender = led[place].senders.first { $0.table == table }
    guard
      sender.map({
        $0.feed.waitingCount < FeedFilling<BackfillSlice>.waitingMax && $0.feed.position >= shard.feedEnd(of: table)
      }) ?? true,
      replica.propose(.backfill(slice))
    else { return false }
    led[place].filling.proposed(slice, state, now: now)
    return true
  }

  /// The record of the table's feed up to which all changes are in its global indexes.
  func arrived(from table: TableID, in group: GroupID) -> UInt64 {
    let cursor = node.replica(group)?.shard?.feed(of: table)?.cursor ?? 0
    return max(cursor, led.state(of: group)?.senders.first { $0.table == table }?.feed.arrivedThrough ?? 0)
  }

  // MARK: Shown

  /// How many changes wait in a led shard, and for how long the oldest has waited.
  func backlog(of group: GroupID, now: Instant) -> (changes: Int, lag: Span) {
    guard let led = led.state(of: group) else { return (0, .zero) }
    let oldest = led.senders.compactMap(\.behindSince).min()
    return (led.senders.reduce(0) { $0 + $1.backlog }, oldest.map { now.since($0) } ?? .zero)
  }
}

extension Node {
  /// Index changes that one of the led shards has not brought to their rows yet, and for how long the oldest has waited.
  public func indexBacklog(of shard: ShardID) -> (changes: Int, lag: Span) {
    indexes.backlog(of: GroupID(shard), now: time)
  }

  /// Changes of index rows that this node's leaders brought to the shards that hold them.
  public var indexChangesCarried: UInt64 { indexes.changesCarried }
}

extension Replica {
  /// Whether its shard has tables with global indexes, or indexes to fill.
  fileprivate var hasIndexes: Bool {
    guard let shard else { return false }
    return !shard.indexRows.carriedTables.isEmpty || !shard.indexRows.tablesToFill.isEmpty
  }
}

extension ShardMachine {
  fileprivate var owesIndexes: Bool {
    !indexRows.tablesToFill.isEmpty || !indexRows.owingTables.isEmpty
  }
}
