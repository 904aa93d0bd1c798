public import Environment
import Journal
import Messages
import Raft
import Replicas

/// Writes the log that all replicas share, and holds back messages until the writes that they depend on are synced. One
/// write is under way at a time.
///
/// While the disk is full or slow, the node hands over what it leads, and follows as long as the log has room.
final class LogService: NodeService {
  private unowned let node: Node
  private let journal: Journal
  private var gate = SyncGate()
  private var pacer: AppendPacer
  /// When the pause of appends ends; nil if no entries wait for that.
  private var pauseEnd: Instant?
  /// What the overlays held at the last tick, or when entries were last applied.
  private var overlayBytes: Int = 0
  private var handover = Handover()
  /// Messages that waited for a sync which has now ended.
  private var released: [ReplicaOutput.Outgoing] = []
  private var writeJob: UInt64?
  private(set) var syncs = SyncGauge()
  /// ``FitnessService`` resets it.
  var sentEntryBytes = 0

  /// A write failed for lack of space although it only overwrites. This happens on copy-on-write file systems.
  private var isWriteRefused = false
  /// The overlays are full and find no space. The log may never notice that: it has its files, and no write reaches it.
  private var areStoresFull: Bool = false
  /// When the write that was refused is tried again.
  private var writeRetryAt: Instant?
  private var allocationTriedAt = Instant.zero
  /// The disk was full, and no segment could be made since.
  private var isAwaitingSpace = false
  /// The entries that this turn accepted although the disk is full.
  private var takenWhileFull = (entries: 0, bytes: 0)
  private var wasDiskFull = false
  private static let retryInterval = Span.seconds(1)

  init(_ node: Node) {
    self.node = node
    journal = node.journal
    pacer = AppendPacer(pause: node.configuration.appendPause)
  }

  /// Whether the journal may be changed by other means: nothing is being written.
  var isIdle: Bool { gate.write == nil }

  // MARK: Writing

  /// Tells the replicas which followers get no entries in this turn. Returns when another turn is due for that.
  func pace(now: Instant) -> Instant? {
    guard pacer.isOn else { return nil }
    let end: Instant? = pacer.beginTurn(now: now)
    pauseEnd = nil
    for replica in node.active {
      let areWaiting: Bool = replica.pauseAppends { pacer.isPaused($0) }
      if areWaiting { pauseEnd = end }
    }
    return pauseEnd
  }

  func heard(_ message: Message) {
    if case .appendAnswer = message.body { pacer.answered(by: message.from.node) }
  }

  /// Takes what the replicas have made in a turn. Returns frames that may leave at once.
  func write(_ output: ReplicaOutput, now: Instant) -> [PeerFrame] {
    takenWhileFull = (0, 0)
    if output.hasApplied { overlayBytes = node.overlayBytes }
    for outgoing in output.messages where outgoing.part.message.carriesEntries {
      pacer.sent(to: outgoing.node, now: now)
      sentEntryBytes += outgoing.part.message.operationLoad.bytes
    }
    gate.hold(output.messagesAfterSync, output.tickets, journal: journal)
    attempt { try startWork(now: now) }
    let unheld = gate.takeUnheld(journal: journal)
    for (group, ticket) in unheld.tickets { node.replica(group)?.persisted(ticket) }
    defer { released = [] }
    var all: [PeerFrame] = frames(released.isEmpty ? output.messages : output.messages + released)
    if !unheld.messages.isEmpty { all += frames(unheld.messages) }
    return all
  }

  /// A leader's own sync usually ends before its followers answer, and commits nothing until they do.
  var unawaitedJob: UInt64? {
    let isUnawaited: Bool = gate.isUnawaited { node.replica($0)?.awaitsOwnSync ?? true }
    return isUnawaited && (mayWriteLater || !journal.hasPending) ? writeJob : nil
  }

  /// Entries that no follower gets yet can share one sync with those that follow.
  private var mayWriteLater: Bool { pauseEnd != nil && pacer.pausesAll && gate.holdsOnlyTickets }

  private func startWork(now: Instant) throws {
    if !mayWriteLater, let write = try gate.takeWrite(journal: journal) {
      syncs.began(now: now)
      run(write)
    }
    if let preparation = try journal.takePreparation() {
      node.run(on: .preparation, preparation.perform) { [unowned self] error, now in
        attempt {
          if let error { throw error }
          try journal.completed(preparation)
        }
        if !journal.isNoSpace { isAwaitingSpace = false }
        // At once, because a leader refuses writes from here on.
        if journal.isNoSpace { handOver(now: now) }
      }
    }
  }

  private func run(_ write: JournalWrite) {
    writeJob = node.run(on: .journal, write.perform) { [unowned self] error, now in
      ended(error, now: now)
    }
  }

  private func ended(_ error: (any Error)?, now: Instant) {
    isWriteRefused = (error as? DiskError)?.isNoSpace == true
    guard !isWriteRefused else {
      writeRetryAt = now + Self.retryInterval
      return handOver(now: now)
    }
    syncs.ended(now: now)
    attempt {
      if let error { throw error }
      let held = try gate.completed(journal: journal)
      for (group, ticket) in held.tickets { node.replica(group)?.persisted(ticket) }
      for group in held.emptied { node.losses.logEmptied(group) }
      released += held.messages
    }
  }

  private func attempt(_ body: () throws -> Void) {
    do { try body() } catch {
      node.fail("The journal in \(node.configuration.dataDirectory) cannot be written: \(error). ")
    }
  }

  /// Messages to one node travel together.
  private func frames(_ messages: [ReplicaOutput.Outgoing]) -> [PeerFrame] {
    guard !messages.isEmpty else { return [] }
    var frames: [PeerFrame] = []
    var parts: [ConsensusFrame.Part] = []
    parts.reserveCapacity(messages.count)
    for node in node.nodes {
      var urgent: [ConsensusFrame.Part] = []
      for place: Int in messages.indices where messages[place].node == node {
        let part = messages[place].part
        if part.message.isUrgent { urgent.append(part) } else { parts.append(part) }
      }
      if !urgent.isEmpty { for frame in ConsensusFrame.encode(urgent) { frames.append((node, frame, true)) } }
      if !parts.isEmpty { for frame in ConsensusFrame.encode(parts) { frames.append((node, frame, false)) } }
      parts.removeAll(keepingCapacity: true)
    }
    return frames
  }

  /// The group's log was emptied just now. ``LossService/logEmptied(_:)`` follows once that is durable.
  func holdEmptied(_ group: GroupID) { gate.holdEmptied(group) }

  func left(_ replica: Replica, now: Instant) {
    gate.forget(replica.group)
    released.removeAll { $0.part.group == replica.group }
  }

  // MARK: Room

  /// The log or the stores cannot grow. The log's remaining space is not used for new writes.
  var isDiskFull: Bool { journal.isNoSpace || isAwaitingSpace || isWriteRefused || areStoresFull }

  /// False while the disk has no room even for deletes, the log is behind, or the overlays hold all that they may. Writes
  /// then wait at their clients, while votes, truncations and flushes go on.
  var hasRoom: Bool {
    if isDiskFull || node.space.isReserveSpent || node.space.awaitsFlush { return false }
    return journal.bytesPending <= 2 * node.configuration.journal.segmentBytes
      && overlayBytes <= node.configuration.overlayBytesMax
  }

  /// Large writes of clients leave the last quarter of the room to small ones. So their flood does not stop other tables.
  private func hasRoom(for operation: Operation) -> Bool {
    guard hasRoom else { return false }
    guard operation.bytesCarried >= Operation.largeBytesMin, !operation.isOfFeed else { return true }
    return overlayBytes <= node.configuration.overlayBytesMax / 4 * 3
  }

  /// Why a leader does not take that write now; nil if it does.
  func refusal(of operation: Operation, by replica: Replica) -> Answer? {
    let hasRoom = hasRoom(for: operation)
    if hasRoom, !node.space.isAnyReserveReached { return nil }
    // A follower, or a leader that is handing over, answers `notLeader` itself: another member may have room.
    guard replica.raft.isLeader, !replica.raft.isHandingOver else { return nil }
    let addsData: Bool = !operation.onlyDeletes
    var full: [NodeID] = addsData ? node.space.fullVoters(of: replica) : []
    let isOwnDiskFull: Bool = isDiskFull || (addsData ? node.space.isReserveReached : node.space.isReserveSpent)
    if full.isEmpty, isOwnDiskFull {
      // The next leader may have room. Clients retry until it takes over.
      if expectsSuccessor(replica) { return .refused(.notLeader(leader: nil)) }
      full = [node.configuration.node]
    }
    if full.isEmpty, hasRoom { return nil }
    Probes.hit(.writeIsRefusedForSpace)
    return full.isEmpty || operation.isOfFeed ? .refused(.overloaded) : node.space.refusal(naming: full)
  }

  private func expectsSuccessor(_ replica: Replica) -> Bool {
    let voters: [ReplicaID] = replica.raft.membership.voters
    guard voters.count > 1, handover.isHopeful(replica.group) else { return false }
    return isDiskFull || voters.contains { node.fitness.standing(of: $0.node, now: node.time) == .fit }
  }

  /// Whether a follower accepts these entries. Its limits are wider than a leader's, because it has to take refused
  /// entries later anyway. On a full disk it fills the log up to the reserve, so that a group with another member down
  /// continues for a while. It always accepts the entries that a new leader needs to begin its term.
  /// Entries that end transactions may use a part of the reserve.
  func accepts(_ message: Message) -> Bool {
    guard overlayBytes <= node.configuration.overlayBytesMax / 2 * 3 else { return false }
    guard isDiskFull else { return true }
    let load = message.operationLoad
    if load.count == 0 { return true }
    let taken = (entries: takenWhileFull.entries + load.count, bytes: takenWhileFull.bytes + load.bytes)
    guard
      journal.keepsReserve(adding: taken.entries, payloadBytes: taken.bytes)
        || message.usesReserve && journal.keepsRoomForVotes(adding: taken.entries, payloadBytes: taken.bytes)
    else { return false }
    takenWhileFull = taken
    return true
  }

  func tick(now: Instant) {
    overlayBytes = node.overlayBytes
    areStoresFull = overlayBytes > node.configuration.overlayBytesMax && node.storage.lacksSpace
    if pacer.isOn { pacer.assignRoles(node.active) { node.fitness.isAvoided($0, now: now) } }
    noticeDiskSpace()
    handOver(now: now)
    if journal.isNoSpace, now.since(allocationTriedAt) >= Self.retryInterval {
      allocationTriedAt = now
      isAwaitingSpace = true
      journal.retryAllocation()
    }
    if let writeRetryAt, now >= writeRetryAt, let write = gate.write {
      self.writeRetryAt = nil
      run(write)
    }
  }

  private func noticeDiskSpace() {
    guard node.isDiskFull != wasDiskFull else { return }
    wasDiskFull = node.isDiskFull
    node.notice(
      nil,
      wasDiskFull
        ? "The disk is full: this node hands over its leaderships, and replicates until its log is full too."
        : "The disk has space again.")
  }

  // MARK: Handing over

  private func handOver(now: Instant) {
    handover.tick(
      node.replicas, isDiskFull: isDiskFull, isAtReserve: node.space.isReserveReached, node.fitness, now: now)
  }

  /// Whether the node is about to stop.
  var isLeaving: Bool { handover.isLeaving }

  func leave() { handover.leave() }
}

extension Node {
  /// The log or the stores cannot grow, or only the ``DiskReserve`` is left: this node leads no writes that add data.
  public var isDiskFull: Bool { log.isDiskFull || space.isReserveReached }

  /// The node is about to stop: from now on it hands over what it leads. Its owner waits for a while until
  /// ``leadsAnything`` is false.
  public func leave(now: Instant) {
    log.leave()
    tick(now: now)
  }

  public var leadsAnything: Bool {
    replicas.contains { $0.raft.isLeader && $0.raft.membership.voters.count > 1 }
  }
}

extension Operation {
  /// Whether it may use the ``DiskReserve``.
  fileprivate var onlyDeletes: Bool {
    switch self {
    case .write(let write): if case .delete = write.action { true } else { false }
    case .index(let batch): batch.changes.allSatisfy { $0.putKey.isEmpty }
    case .region(let batch): batch.changes.allSatisfy { $0.item == nil }
    default: false
    }
  }

  /// Whether another shard sends it. That shard tries again by itself, and no client reads the reason.
  fileprivate var isOfFeed: Bool {
    switch self {
    case .index, .region: true
    default: false
    }
  }
}
