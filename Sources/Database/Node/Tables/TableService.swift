import Catalog
import Environment
import Messages
import Raft
import Replicas

/// Makes shards and other regions serve what the catalog says. Works on the leader of the metadata group
/// (``TableReconciler``).
final class TableService: NodeService {
  private unowned let node: Node
  private var reconciler: TableReconciler
  private var overrides = OverrideCarrier()
  private var removals: RemovalGuard
  private var reads = HeldCatalogReads()
  /// The catalog's version at the end of the last turn.
  private var version: UInt64?
  /// A shard or a region has answered since the last steps were taken.
  private var hasAnswers = false
  /// The indexes that are being added or removed; only with ``NodeConfiguration/indexStatusTime``.
  private var changingIndexes: [(index: TableIndex, since: Instant)] = []

  /// The leader sends table settings only if its leadership was confirmed within this time.
  private static let leaderStalenessMax = Span.milliseconds(300)

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    removals = RemovalGuard(node)
    reconciler = TableReconciler(
      numbers: RequestNumbers(of: .tables, from: firstRequest), residencies: node.configuration.residencies,
      replicaRemovalMs: node.configuration.replicaRemovalMs, hasArchive: node.configuration.archive != nil)
  }

  func tick(now: Instant) { reconcile(now: now) }

  /// Takes the steps that the turn has made possible, so that none waits for a tick.
  func endTurn(now: Instant) {
    let current = node.replica(.metadata)?.catalog?.version
    if current != version { reads.begin(now: now) }
    if current != version || hasAnswers {
      version = current
      reconcile(now: now)
    }
    reads.release(ifFollowed: !reconciler.isChangingShards, on: node, now: now)
  }

  let asker: RequestNumbers.Asker? = .tables

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    hasAnswers = true
    guard let region = peer.region else { return reconciler.answered(response.id, response.answer, now: now) }
    node.regions.learnMetadataLeader(response.answer, by: peer.node, of: region, now: now)
    reconciler.answered(response.id, from: region, response.answer, now: now)
    noticeMissingReplicas()
  }

  private func noticeMissingReplicas() {
    while let (id, region) = reconciler.newlyMissing.popLast() {
      guard let table = node.catalog?.table(id) else { continue }
      node.notice(
        nil,
        "The region \(region) has lost its replica of the table \(table.name): check that its disks are mounted. If writes "
          + "have not arrived there, the table stays DELETING until they do, or for replicaRemovalMs.")
    }
  }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    if case .catalogRead = request.operation, request.shard == .metadata { return reads.holds(request, to: to) }
    guard case .catalogCommand(let bytes) = request.operation, let metadata: Replica = node.replica(.metadata),
      metadata.isServing, let catalog: Catalog = metadata.catalog?.catalog
    else { return false }
    switch try? CatalogCommand(bytes) {
    case .retireReplica(let uniqueID, _)?:
      guard let table = catalog.table(uniqueID: uniqueID), removals.keeps(table, metadata) else { return false }
    case .alterTable?:
      removals.indexBeforeAlteration = metadata.raft.last.index
      return false
    default: return false
    }
    node.answer(to, .notYet, term: metadata.raft.term)
    return true
  }

  private func reconcile(now: Instant) {
    hasAnswers = false
    guard let metadata = node.replica(.metadata), metadata.isServing, let catalog = metadata.catalog?.catalog else {
      return reconciler.reset()
    }
    // A leader that was paused may have been replaced, and learns that at its next tick. Its catalog may be long out of
    // date, which other regions could not detect.
    guard let staleness = metadata.staleness(now: now), staleness <= Self.leaderStalenessMax else { return }
    // Followers may apply the end of a split before a leader with a slow disk does. The parent's answer then says
    // nothing of its children, which this catalog does not list yet.
    guard !node.membership.isChanging else { return }
    // The entry with the newest release is still on its way, and steps are planned by its rules.
    guard catalog.release == Catalog.newestRelease else { return }
    let (tasks, commands) = reconciler.next(catalog, now: now, wallTimeMs: node.clocks.ageTimeMs(now: now))
    for task in tasks where !isDelayed(task, catalog, now: now) { ask(task, catalog, now: now) }
    if !tasks.isEmpty || !commands.isEmpty { node.wantsTurn = true }
    let alterations = overrides.carry(catalog, on: node, now: now) + removals.breakRings(in: catalog, now: now)
    for var command in commands + alterations {
      if case .forget(let table) = command, let atMs = streamsEndMs(of: table, catalog) {
        command = .forgetKeepingStreams(table, atMs: atMs)
      }
      let request = Request(
        id: RequestNumbers.unheard, shard: .metadata, operation: .catalogCommand(command.encode()))
      node.submit(request, to: .local(request.id), now: now)
    }
  }

  /// Whether the task would complete the change of an index too soon. The reconciler repeats it.
  private func isDelayed(_ task: TableReconciler.Task, _ catalog: Catalog, now: Instant) -> Bool {
    let time = node.configuration.indexStatusTime
    guard time > .zero, let table = catalog.table(task.table), table.status != .deleting else { return false }
    changingIndexes = catalog.tables.flatMap(\.indexes).filter { $0.status != .active }.map { index in
      changingIndexes.first { $0.index == index } ?? (index: index, since: now)
    }
    return changingIndexes.contains { index, since in
      guard table.indexes.contains(index), now.since(since) < time else { return false }
      return index.status == .deleting || task.work == .confirm(index: index.id)
    }
  }

  /// The time at which the streams of a table end if it is dropped now; nil if they go with it.
  private func streamsEndMs(of table: TableID, _ catalog: Catalog) -> UInt64? {
    catalog.table(table).flatMap { catalog.keepsStreams(of: $0) ? node.clocks.wallTimeMs : nil }
  }

  private func ask(_ task: TableReconciler.Task, _ catalog: Catalog, now: Instant) {
    guard let operation = operation(for: task, catalog) else { return }
    if case .region(let region) = task.target {
      guard let leader = node.regions.likelyMetadataLeader(of: region, now: now) else { return }
      return node.requests.send(
        Request(id: task.id, shard: .metadata, operation: operation), to: leader, of: region)
    }
    guard case .shard(let shard) = task.target else { return }
    route(of: task, to: shard)?.send(Request(id: task.id, shard: shard, operation: operation), from: node, now: now)
  }

  private func operation(for task: TableReconciler.Task, _ catalog: Catalog) -> Operation? {
    switch task.work {
    case .drop:
      guard let atMs = streamsEndMs(of: task.table, catalog) else { return .dropTable(task.table) }
      return .feature(DropKeepingStreams(table: task.table, atMs: atMs))
    case .confirm(let index): return .confirmIndex(index)
    case .configure:
      guard let table = catalog.table(task.table) else { return nil }
      var settings: TableSettings = table.settings
      settings.replication?.copiesAll = true
      return .configureTable(settings.encode())
    case .replica(let region):
      guard case .region(let target) = task.target else { return .confirmReplica(task.table, region: region) }
      guard let table = catalog.table(task.table), var there = table.definition(in: target) else { return nil }
      if let filled: TableID = task.filled, let own: String = table.definition.replicas?.own {
        return .catalogCommand(CatalogCommand.completeReplica(own, of: filled).encode())
      }
      guard task.mayMakeTable else { return informing(of: table, as: there) }
      // A new table waits for the regions that it is made with. It hears of unfinished ones later: they have nothing to send.
      there.replicas?.others.removeAll { other in
        table.replicas.contains { $0.region == other && $0.status == .creating }
      }
      return ensuring(table, as: there)
    case .confirmRemoval, .confirmMissing:
      guard case .region(let target) = task.target, let table: Table = catalog.table(task.table),
        var there: TableDefinition = table.definition(in: target)
      else { return nil }
      // Without regions the command changes nothing, and only returns the table.
      there.replicas?.others = []
      return informing(of: table, as: there)
    case .share:
      guard case .region(let target) = task.target, let table = catalog.table(task.table) else { return nil }
      return table.sharing(with: target, times: catalog[timesOf: table.id]).map { .catalogCommand($0.encode()) }
    case .disassociate:
      guard let table = catalog.table(task.table), let own = table.definition.replicas?.own,
        let other = table.replicatedTo.first
      else { return nil }
      // The mark is the same for every region.
      if case .shard = task.target { return .regionMark(RegionMarkRead(table: table.id, region: other, time: 0)) }
      return .catalogCommand(CatalogCommand.abandonReplica(uniqueID: table.uniqueID, region: own).encode())
    case .retire(let region):
      guard let table = catalog.table(task.table), removals.mayRetire(region, of: table) else { return nil }
      #if GANTRY_PLANTS
        if Plants.planted == .strongQuorumLeavesFirst, region == StrongQuorum.name {
          return .catalogCommand(CatalogCommand.deleteTable(name: table.name).encode())
        }
      #endif
      return .catalogCommand(CatalogCommand.retireReplica(uniqueID: table.uniqueID, region: region).encode())
    case .leave(let region):
      guard let table = catalog.table(task.table) else { return nil }
      if case .shard = task.target { return .closeTable(task.table, settledIn: table.replicatedTo) }
      let isOwn = table.definition.replicas?.own == region
      return .catalogCommand(
        (isOwn
          ? CatalogCommand.leaveReplica(uniqueID: table.uniqueID, region: region)
          : .abandonReplica(uniqueID: table.uniqueID, region: region)).encode())
    }
  }

  private func ensuring(_ table: Table, as there: TableDefinition) -> Operation {
    // Its stream begins now, however old the table is. A table from before the order would be taken for an earlier replica.
    let orderedAtMs: UInt64 = table.replicas.first { $0.region == there.replicas?.own }?.addedAtMs ?? 0
    let createdAtMs: UInt64 = max(node.clocks.wallTimeMs ?? table.createdAtMs, orderedAtMs)
    return .catalogCommand(
      CatalogCommand.ensureReplica(there, createdAtMs: createdAtMs, uniqueID: table.uniqueID).encode())
  }

  /// Tells a region of the others, and makes no table there.
  private func informing(of table: Table, as there: TableDefinition) -> Operation? {
    there.replicas.map { .catalogCommand(CatalogCommand.informReplica(uniqueID: table.uniqueID, $0).encode()) }
  }

  /// This node's own replica knows the leader. If it has none, the shard's nodes are asked in turn. After a silence, every
  /// other question goes by way of another node: perhaps only this node does not reach the leader.
  private func route(of task: TableReconciler.Task, to shard: ShardID) -> ShardRoute? {
    let nodes: [NodeID] = node.requests.holders(of: shard)
    let leader: NodeID? = node.replica(GroupID(shard))?.leader
    // During a move, the leader may be none of these nodes. They know it, though.
    let isLeaderElsewhere: Bool = leader == nil && task.attempt >= nodes.count
    if task.hasMetSilence || isLeaderElsewhere, task.attempt % 2 == 1,
      let relay: ShardRoute = node.requests.relay(to: leader, of: shard, turn: task.attempt / 2)
    {
      return relay
    }
    if let leader { return ShardRoute(peer: leader) }
    return nodes.isEmpty ? nil : ShardRoute(peer: nodes[task.attempt % nodes.count])
  }
}
