import Bytes
import Catalog
import Environment
import Journal
import Messages
import Raft
import Replicas
import Store

/// Replaces replicas that lost durable state, and removes the files of replicas that moved away (``LostReplica``).
final class LossService: NodeService {
  private unowned let node: Node
  /// Groups in which this node takes no part for now. Ascending by group.
  private(set) var lost: [LostReplica] = []
  /// Open stores of lost replicas, and of their successors until they join.
  private var stores: [GroupID: ShardStore] = [:]
  /// The journal reports damage that may concern every group.
  private(set) var isJournalDamaged = false
  /// Replicas that were lost since the node started, or before that start.
  private(set) var count = 0
  /// Replicas that were found damaged. They are taken out at the end of the turn.
  private var found: [(group: GroupID, reason: String)] = []
  private var numbers: RequestNumbers

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    numbers = RequestNumbers(of: .losses, from: firstRequest)
  }

  func begin(_ opened: NodeOpening) {
    lost = opened.lost
    isJournalDamaged = opened.isJournalDamaged
    for replica in lost where !replica.isLeaving && !replica.isComing {
      count += 1
      node.notice(replica.group, replica.reason)
    }
    settleJournalDamage()
  }

  // MARK: How replicas are lost

  /// Takes a replica out of service. Its waiting requests are answered, and its held messages are dropped.
  func lose(_ group: GroupID, _ reason: String, now: Instant) {
    guard let replica = takeAway(group, now: now) else { return }
    Probes.hit(.replicaIsLost)
    count += 1
    add(.init(group: group, id: replica.raft.id, state: .lost), reason)
    node.notice(group, reason)
  }

  /// A message for a newer replica id on this node shows that the group has replaced this replica. Nothing is damaged: the
  /// replica's removal was taken back, or the node did not hear of its moves or of a split.
  func lose(_ replica: Replica, ifSucceededBy id: ReplicaID, now: Instant) {
    guard id.node == node.configuration.node, id > replica.raft.id, takeAway(replica.group, now: now) != nil else {
      return
    }
    add(.init(group: replica.group, id: replica.raft.id, state: .lost, isSuperseded: true), nil)
    node.notice(replica.group, "Its group removed it and assigned a new replica to this node.")
  }

  /// Takes the replica out of service if `error` says that its store is damaged.
  func lose(_ group: GroupID, ifDamagedBy error: (any Error)?, now: Instant) {
    guard let error = error as? StoreError, error.isDamage else { return }
    lose(group, "Its store is damaged: \(error).", now: now)
  }

  /// As ``lose(_:_:now:)``, at the end of the turn.
  func note(_ group: GroupID, _ reason: String) { found.append((group, reason)) }

  /// Takes out the replicas that were found damaged in this turn, and drops their messages.
  func loseDamaged(_ output: inout ReplicaOutput, now: Instant) {
    let damaged = output.damaged + found
    found = []
    for (group, reason) in damaged {
      output.forget(group)
      lose(group, reason, now: now)
    }
  }

  /// The data directory was wiped: the node's replica of that group is gone, and nobody here knows its id.
  func addWiped(_ placed: PlacedGroup) {
    count += 1
    lost.append(
      LostReplica(
        .init(group: placed.group, id: nil, state: .lost), reason: "Its log and its store were lost.",
        node: node.configuration.node, peers: placed.nodes, isRecorded: true))
  }

  private func takeAway(_ group: GroupID, now: Instant) -> Replica? {
    guard let replica = node.remove(group, now: now) else { return nil }
    stores[group] = replica.store
    return replica
  }

  private func add(_ holding: Identity.Holding, _ reason: String?) {
    let peers = node.configuration.peers(of: holding.group, node.membership.current)
    lost.append(LostReplica(holding, reason: reason, node: node.configuration.node, peers: peers, isRecorded: false))
    lost = lost.ordered { $0.group < $1.group }
  }

  // MARK: Replicas that move

  /// Adds and removes replicas until the node has those of `wanted` (ascending). Cheap if nothing changes.
  func follow(_ wanted: [GroupID], now: Instant) {
    for group in wanted where node.replica(group) == nil && !lost.contains(where: { $0.group == group }) {
      add(.init(group: group, id: node.identity.current?.holding(group)?.id, state: .lost), nil)
    }
    // Before any replica goes: it may be the ancestor that knows the id.
    for position in lost.indices {
      if let id = node.splits.founderID(of: lost[position].group) { lost[position].offer(id) }
    }
    let wanted = Set(wanted)
    for group in node.replicas.map(\.group) where !wanted.contains(group) {
      // A replica is needed until its group has committed its removal. The list of members changes only after that.
      guard let replica = takeAway(group, now: now) else { continue }
      add(.init(group: group, id: replica.raft.id, state: .removed), "It has moved to another node.")
    }
    for position in lost.indices where !wanted.contains(lost[position].group) { _ = lost[position].leave() }
  }

  /// Tells each lost replica which nodes hold its group now.
  func found(_ nodes: (GroupID) -> [NodeID]) {
    for position in lost.indices { lost[position].found(nodes(lost[position].group)) }
  }

  // MARK: How they are replaced

  let asker: RequestNumbers.Asker? = .losses

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    for position in lost.indices { lost[position].answered(response.id, response.answer, now: now) }
  }

  /// Takes each lost replica as far as it can get now.
  func rebuild(now: Instant) {
    guard !lost.isEmpty, node.failure == nil else { return }
    for position in lost.indices {
      let group = lost[position].group
      while let recorded = node.identity.recorded,
        let action = lost[position].next(recorded: recorded, isIdle: isIdle(group), now: now)
      {
        carryOut(action, at: position, now: now)
      }
    }
    lost.removeAll { $0.step == .joined || $0.step == .gone }
    settleJournalDamage()
  }

  private func isIdle(_ group: GroupID) -> Bool {
    !node.snapshots.isFetching(group) && !node.splits.children.isMaking(group) && !node.jobs.useStore(of: group)
  }

  private func carryOut(_ action: LostReplica.Action, at position: Int, now: Instant) {
    let replica = lost[position]
    switch action {
    case .record:
      if let version = node.identity.change({ $0.set(replica.holding) }) { lost[position].recorded(as: version) }
    case .ask(let peer):
      let operation = Operation.replaceReplica(node.configuration.node, old: replica.id?.rawValue)
      let request = Request(id: numbers.take(), shard: replica.group.shard, operation: operation)
      lost[position].asked(request.id)
      node.requests.send(request, to: peer)
    case .emptyLog:
      stores.removeValue(forKey: replica.group)?.close()
      node.journal.remove(replica.group)
      if !replica.isLeaving { node.journal.save(replica.group, HardState()) }
      node.log.holdEmptied(replica.group)
    case .emptyStore: run(StoreRenewal(node.maker, replica.group, seed: node.random.next()))
    case .eraseStore: run(StoreRenewal(node.maker, replica.group, seed: 0, isErasure: true))
    case .join: join(replica, now: now)
    }
  }

  private func run(_ renewal: StoreRenewal) {
    node.run(on: .storage, renewal.run) { [unowned self] error, now in
      renewed(renewal, error, now: now)
    }
  }

  private func renewed(_ renewal: StoreRenewal, _ error: (any Error)?, now: Instant) {
    let group = renewal.group
    guard let position = lost.firstIndex(where: { $0.group == group }) else {
      fatalError("A store was emptied that no lost replica needs.")
    }
    lost[position].storeEmptied(renewal.isDone, now: now)
    stores[group] = renewal.store
    let isFull = (error as? DiskError)?.isNoSpace ?? ((error as? StoreError)?.kind == .noSpace)
    if let error, !isFull {
      let directory = node.configuration.dataDirectory
      node.fail("The store of group \(group.rawValue) in \(directory) cannot be recreated: \(error). ")
    }
  }

  func logEmptied(_ group: GroupID) {
    guard let position = lost.firstIndex(where: { $0.group == group }) else { return }
    lost[position].logEmptied()
  }

  private func join(_ replica: LostReplica, now: Instant) {
    guard let id = replica.id, let store = stores.removeValue(forKey: replica.group) else {
      fatalError("A successor joins without its id or its store.")
    }
    Probes.hit(.lostReplicaIsReplaced)
    do {
      node.add(
        try node.maker.replica(
          replica.group, id, Recovered(blank: .none), store, random: &node.random, now: now))
      if replica.isComing, node.members?.splits.origin(of: replica.group.shard) != nil { return }
      node.notice(replica.group, "The replica has a successor, which its group's leader now brings up to date.")
    } catch {
      let directory = node.configuration.dataDirectory
      node.fail("The new store of group \(replica.group.rawValue) in \(directory) cannot be read: \(error). ")
    }
  }

  /// The store of a lost replica, while it is open.
  func store(of group: GroupID) -> ShardStore? { stores[group] }

  // MARK: What is left of their logs

  /// Forgets the journal's damage once all replicas that it may have affected are replaced.
  private func settleJournalDamage() {
    guard isJournalDamaged, lost.isEmpty else { return }
    node.journal.forgetDamage()
    isJournalDamaged = false
  }

  /// A lost replica's log is kept for inspection, but only while the journal is within its bound.
  func dropPinnedLogs() {
    guard !lost.isEmpty, node.journal.bytesInUse > node.configuration.journalBytesMax,
      let pin = node.journal.oldestPinned
    else { return }
    for holder in pin.holders where lost.contains(where: { $0.group == holder.group && $0.step == .asking }) {
      node.journal.remove(holder.group)
    }
  }
}

extension Node {
  /// How many replicas were lost since the node started, including those found lost at the start.
  public var replicasLost: Int { losses.count }
}
