import Catalog
import Environment
import Journal
import Messages
import Raft
import Replicas
import Shards

/// Replicates tables to other regions. For each shard that the node leads it sends the existing items and all changes.
/// Each term starts from the shard's replicated state.
final class RegionService: NodeService, FeedReader {
  typealias Feeds = LedFeeds<RegionSender, RegionCopy>

  unowned let node: Node
  private(set) var led = LedShards<Feeds>()
  var others: [OtherRegion]
  var numbers: RequestNumbers
  private var gate: ResidencyGate
  private var traces = TraceKeeper()
  /// Changes arrived since the last look: more may be sent.
  private var hasNews = false
  /// The tables and regions for which sending is paused.
  var pauses: [ReplicationPause] = []
  /// From the last ``StopReplication``. Unlike a pause, it holds for both directions.
  private var stops: (links: Set<StopReplication.Link>, until: Instant) = ([], .zero)
  /// Changes that arrived in other regions, and how long they took.
  private(set) var changesCarried: UInt64 = 0
  /// How often a turn has worked on a table.
  private(set) var tableVisits: UInt64 = 0
  var delays = RegionDelays()
  private(set) var backlogs: RegionBacklogs = RegionBacklogs()
  var catalogsLookAt = Instant.zero
  /// A resting replica is active for a single tick, so the search for tombstones misses none.
  private var hasTicked = false
  private static let copyPatience = Span.seconds(1)
  /// When the operator was last warned that another region's clock is ahead.
  private var clockNoticedAt: Instant?

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    others = node.configuration.regions.map { OtherRegion($0) }
    gate = ResidencyGate(node.configuration)
    numbers = RequestNumbers(of: .regions, from: firstRequest)
  }

  /// Tombstones that this node's leaders removed.
  var tracesForgotten: UInt64 { traces.forgotten }

  func tick(now: Instant) { hasTicked = true }

  // MARK: Carrying

  func carry(now: Instant) -> Bool {
    guard !others.isEmpty else { return false }
    hasNews = false
    led.keep(on: node) { $0.replicates }
    var hasProposed = false
    for replica in node.active where replica.replicates && replica.isServing {
      guard let shard = replica.shard else { continue }
      let place = led.place(of: replica, new: LedFeeds())
      if carry(place, replica, shard, now: now) { hasProposed = true }
    }
    askForCatalogs(now: now)
    if forgetTraces(now: now) { hasProposed = true }
    if backlogs.bound(on: node, bytesMax: node.configuration.regionFeedBytesMax, now: now) { hasProposed = true }
    return hasProposed
  }

  private func carry(_ place: Int, _ replica: Replica, _ shard: ShardMachine, now: Instant) -> Bool {
    var hasProposed = false
    node.ancestors.refresh(replica, now: now)
    var feeds = exchange(&led[place], with: Feeds())
    defer { led[place] = feeds }
    feeds.follow(owing: shard.regions.owingTables, of: shard.regions.tables)
    feeds.senders.removeAll { shard.feed(of: $0.table)?.region($0.region) == nil }
    for table in shard.regions.owingTables {
      guard let state = shard.feed(of: table), let replication = shard.settings(of: table)?.replication
      else { continue }
      tableVisits += 1
      replica.keepActive()
      for region in state.regions {
        let known = feeds.positions(of: table).first { feeds.senders[$0].region == region.name }
        guard let other = others.firstIndex(where: { $0.name == region.name }),
          let there = others[other].table(replication.table), mayLeave(there.name, replication)
        else {
          // Otherwise its unread records would request one turn after another.
          if let known { feeds.senders[known].isPaused = true }
          continue
        }
        let position = known ?? feeds.positions(of: table).upperBound
        if known == nil { feeds.senders.insert(Self.newSender(table, region, now: now), at: position) }
        func send(_ sender: inout RegionSender) {
          if sender.isPassed(by: region, to: there) || !sender.follow(there.map) {
            sender = Self.newSender(table, region, now: now)
          }
          // What a table that is being deleted takes would be missing in a replica that is added there next. Only a table
          // that is leaving too must send, because it waits until its changes have arrived.
          sender.isPaused =
            pauses.contains { $0.holds(there.name, to: region.name) } || there.isDeleting && !replication.isClosed
            || sender.newSince.map { !others[other].confirmCatalog(since: $0) } ?? false
            || shard.holdsBack(OutgoingFeed(table, to: region.name)) || isStopped(table, region.name)
          do { try sender.read(shard, to: there) } catch { shard.cannotRead(error) }
          let source = RegionSource(table: there.table, region: replication.region, shard: replica.group.shard)
          sender.send(from: source, bytesMax: batchBytesMax, now: now) { shard, batch in
            ask(.region(batch), of: shard, in: other, now: now)
          }
          if let advance = sender.advance(now: now), replica.propose(.regionAdvance(advance)) {
            sender.proposed(advance, now: now)
            hasProposed = true
          }
        }
        send(&feeds.senders[position])
        let sender = feeds.senders[position]
        if copy(&feeds.filling, replica, shard, sender, now: now) { hasProposed = true }
      }
    }
    return hasProposed
  }

  private func isStopped(_ table: TableID, _ region: String) -> Bool {
    node.time < stops.until && stops.links.contains(.init(table: table, region: region))
  }

  /// A batch is an entry of the log: it has to fit into a segment.
  var batchBytesMax: Int { min(RegionLane.bytesMax, node.configuration.journal.segmentBytes / 8) }

  private static func newSender(_ table: TableID, _ region: FeedState.Region, now: Instant) -> RegionSender {
    var sender: RegionSender = RegionSender(table: table, region)
    if region.reached.isEmpty { sender.newSince = now }
    return sender
  }

  private func mayLeave(_ table: String, _ replication: ReplicationSettings) -> Bool {
    let verdict = gate.look(table, replication)
    if case .closedJustNow(let reason) = verdict { node.notice(nil, "Changes of the table \(table) wait: \(reason)") }
    return verdict == .opened
  }

  private func copy(
    _ filling: inout FeedFilling<RegionCopy>, _ replica: Replica, _ shard: ShardMachine, _ sender: RegionSender,
    now: Instant
  ) -> Bool {
    guard let slice = shard.regions.nextCopy(of: sender.table, to: sender.region),
      let state = shard.feed(of: sender.table)?.region(sender.region)?.filling,
      filling.isDue(slice, state, patience: Self.copyPatience, now: now),
      sender.wantsCopy(of: shard, bytesMax: node.configuration.regionFeedBytesMax),
      replica.propose(.regionCopy(slice))
    else { return false }
    filling.proposed(slice, state, now: now)
    return true
  }

  private func forgetTraces(now: Instant) -> Bool {
    guard exchange(&hasTicked, with: false) else { return false }
    let surroundings = TraceKeeper.Surroundings(
      rest: node.configuration.traceInterval,
      place: { [self] region, table in
        guard let other = others.firstIndex(where: { $0.name == region }) else { return nil }
        return others[other].table(table)
      },
      ask: { [self] region, shard, operation in
        guard let other = others.firstIndex(where: { $0.name == region }) else { return RequestNumbers.unheard }
        return ask(operation, of: shard, in: other, now: now)
      })
    return traces.tick(on: node, surroundings, now: now)
  }

  /// Returns the number of the request.
  func ask(_ operation: Operation, of shard: ShardID, in other: Int, now: Instant) -> UInt64 {
    let request = Request(id: numbers.take(), shard: shard, operation: operation)
    node.requests.send(request, to: others[other].likelyLeader(of: shard, now: now), of: others[other].name)
    return request.id
  }

  var hasMore: Bool { !led.isEmpty && (hasNews || led.haveMore(node.active)) }

  // MARK: Answers

  let asker: RequestNumbers.Asker? = .regions

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    node.feeds.answered()
    guard let region = peer.region, let other = others.firstIndex(where: { $0.name == region }) else { return }
    if others[other].answered(response.id, response.answer, by: peer.node, now: now) {
      hasNews = true
      return
    }
    if let shard = traces.shard(of: response.id, in: region) {
      _ = others[other].learn(response.answer, of: shard, by: peer.node, now: now)
      return traces.answered(response.id, response.answer)
    }
    guard let (place, position, shard) = led.sender(of: response.id) else { return }
    let isNews = others[other].learn(response.answer, of: shard, by: peer.node, now: now)
    guard case .indexed(let through) = response.answer else {
      return led[place].senders[position].failed(response.id, isHurried: isNews, now: now)
    }
    let arrived = led[place].senders[position].answered(response.id, through: through)
    changesCarried += UInt64(arrived.count)
    delays.add(arrived.madeAtMs, led[place].senders[position], atMs: node.clocks.wallTimeMs(at: now))
    hasNews = true
  }

  // MARK: Requests of other regions and about them

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    if case .feature(let stop as StopReplication) = request.operation {
      stops = (Set(stop.links), now + .milliseconds(StopReplication.lifeMs))
    }
    guard !others.isEmpty, let replica = node.replica(GroupID(request.shard)), replica.isServing else { return false }
    let refusal: Answer? =
      switch request.operation {
      case .region(let batch): self.refusal(of: batch)
      case .catalogCommand(let command): removalFault(command, replica)
      default: nil
      }
    guard let refusal else { return false }
    node.answer(to, refusal, term: replica.raft.term)
    return true
  }

  /// Times further ahead than this are not taken in: one broken clock must not move all others.
  static let aheadMsMax: UInt64 = 60_000
  private static let clockNoticeInterval = Span.seconds(60)

  /// Why changes from another region cannot be taken now; nil if they can. Only a leader may say this: otherwise the sender
  /// would take a follower with a wrong clock for the leader.
  private func refusal(of batch: RegionBatch) -> Answer? {
    if isStopped(batch.source.table, batch.source.region) { return .refused(.overloaded) }
    guard let wallTimeMs = node.clocks.wallTimeMs else { return nil }
    let latest = batch.changes.map(\.version.ms).max() ?? 0
    guard latest > wallTimeMs + Self.aheadMsMax else { return nil }
    if clockNoticedAt.map({ node.time.since($0) >= Self.clockNoticeInterval }) ?? true {
      clockNoticedAt = node.time
      node.notice(
        nil,
        "Changes from the region \(batch.source.region) are \((latest - wallTimeMs) / 1_000) s ahead of this node's "
          + "clock: they wait until it has caught up. Set the clocks.")
    }
    return .refused(.overloaded)
  }
}

extension Replica {
  /// Whether its shard has tables with replicas in other regions.
  var replicates: Bool { shard?.regions.tables.isEmpty == false }
}
