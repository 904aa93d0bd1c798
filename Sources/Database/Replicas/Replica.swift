import Bytes
public import Catalog
import DequeModule
public import Environment
public import Journal
public import Messages
public import Raft
public import Shards
public import Store

/// One replica: its Raft group, its part of the node's journal and its state machine, driven together.
///
/// Confined to its node's event loop. Inputs come by the methods below; ``advance(_:journal:output:now:)`` then does all
/// that follows from them, in the order that ``RaftGroup`` prescribes: append to the journal, hand messages out, apply,
/// answer.
public final class Replica {
  public let group: GroupID
  public private(set) var store: ShardStore
  public internal(set) var raft: RaftGroup {
    // Whatever gives the group work ends its rest, so no caller has to think of it.
    didSet { if isResting, raft.hasReady { wake() } }
  }
  var rest = Rest()
  var listing = ActiveReplicas.Listing()
  public private(set) var shard: ShardMachine?
  public private(set) var catalog: CatalogMachine?
  /// Everything up to here is in the log of every member, as the leader last said.
  public internal(set) var retainedThrough: LogIndex = 0
  /// The last time an entry was applied.
  public private(set) var lastAppliedAt: Instant = .zero

  /// The stamped changes that were applied, and those of this leader that are under way.
  var remembered: RememberedOperations
  var freshness = Freshness()
  private var followerClocks = FollowerClocks()
  /// Reads answered without leading.
  public internal(set) var followerReads: UInt64 = 0
  var waiting = WaitingAnswers()
  /// The newest entry of this leader that further puts may join.
  var sharedEntry: LogPosition?
  /// Reads that may be answered now, in order; a turn answers as many as its budget allows.
  var confirmed = Deque<Read>()
  /// Pages that may be read now. The first is the next to go on.
  var pages = Deque<PageUnderWay>()
  /// Those that have taken long already.
  var longPages = Deque<PageUnderWay>()
  /// What is read for connections that are blocked (``ReadTurn``).
  var blockedReads: [Read] = []
  var blockedPages: [PageUnderWay] = []
  /// Reads that this turn asks for together.
  var reads: [Read] = []
  var readBatches = Deque<(token: UInt64, reads: [Read])>()
  /// Reads in `readBatches` and `confirmed`.
  var readsUnderWay = 0
  var nextReadToken: UInt64 = 1
  private var appliedTerm: Term
  /// Whether the entry being applied asks for a checksum.
  private var sumsWanted = false
  private var rangeSumWanted: RangeSumOrder?
  /// The last entry before the pause for a cut, until it is applied; else 0.
  var cutIndex: LogIndex = 0
  private var wasLeader = false
  private let initialMap: ShardMap
  private let fixesScanOrder: Bool
  let clock: ClusterClock
  /// The largest entry that the journal takes.
  let entryBytesMax: Int
  private let residencyHash: ResidencyHash?
  var replacements = ReplacementCounter()
  var placement: Placement?
  /// Memberships are known from here on.
  private var recoveredThrough: LogIndex
  /// The store is being replaced (``beginSwitch()``).
  public internal(set) var isSwitching = false
  /// The last turn had no time for everything.
  private var hasPutOffWork = false
  /// Entries that followers need from the log on disk, to be read.
  private var fetches = Deque<EntryFetch>()

  struct Read {
    var to: ReplyTo
    var work: Work

    var isPage: Bool {
      if case .range = work { true } else { false }
    }

    enum Work {
      case get(RowKey)
      indirect case range(RangeRead)
      indirect case stream(StreamRead)
      case catalog(version: UInt64)
      indirect case feature(any LeaderRead)
      /// The answer is known: it waits for the proof that this replica leads, and then for the entry that it came from.
      case answer(Answer, after: LogIndex?)
    }
  }

  /// Opens the state machine over `store`. `initialMap` is what the first leader of a new cluster enters.
  public init(
    group: GroupID, raft: RaftGroup, store: ShardStore, initialMap: ShardMap,
    clock: ClusterClock, residencyHash: ResidencyHash? = nil, entryBytesMax: Int = 1 << 20, fixesScanOrder: Bool = false
  ) throws {
    self.group = group
    self.raft = raft
    self.store = store
    self.initialMap = initialMap
    self.fixesScanOrder = fixesScanOrder
    self.clock = clock
    self.entryBytesMax = entryBytesMax
    self.residencyHash = residencyHash
    appliedTerm = store.applied.term
    recoveredThrough = store.applied.index
    remembered = try StoreMetadata(store.metadata)?.remembered ?? RememberedOperations()
    (catalog, shard) = try Self.machines(group, store, residencyHash)
  }

  /// A group has the one or the other.
  private static func machines(
    _ group: GroupID, _ store: ShardStore, _ residencyHash: ResidencyHash?
  ) throws -> (CatalogMachine?, ShardMachine?) {
    if group == .metadata { return (try CatalogMachine(store: store), nil) }
    let shard = try ShardMachine(store: store)
    shard.regions.hash = residencyHash
    return (nil, shard)
  }

  /// Goes on with the state that another store holds.
  func restore(from store: ShardStore) throws {
    remembered = try StoreMetadata(store.metadata)?.remembered ?? RememberedOperations()
    (catalog, shard) = try Self.machines(group, store, residencyHash)
    self.store.close()
    self.store = store
    appliedTerm = store.applied.term
    recoveredThrough = store.applied.index
    freshness.applied(store.applied.index)
  }

  /// What the store keeps beside its rows, as of its newest applied entry.
  public func storeMetadata() -> [UInt8] {
    StoreMetadata(membership: raft.membership(at: store.applied.index), remembered: remembered).encode()
  }

  /// Whether this replica leads and has applied an entry of its own term, so that its state is the newest.
  ///
  /// An entry that could not be applied leaves a hole in the state and in the feed: from that moment on nothing is
  /// answered or sent from it, also in the turn that found it, before the node lets go of the replica.
  public var isServing: Bool { raft.isLeader && appliedTerm == raft.term && shard?.damage == nil }

  /// Whether this replica serves, and has yet to apply what it proposed at that position.
  public func awaits(_ proposed: LogPosition) -> Bool {
    isServing && proposed.term == raft.term && proposed.index > raft.applied
  }

  public var leader: NodeID? { raft.leader?.node }

  /// The group's logical time: the highest issue time in its log, milliseconds since 1970.
  public var timeMs: UInt64 { remembered.timeMs }

  /// Operations that wait for an answer.
  public var waitingCount: Int {
    waiting.count + reads.count + readsUnderWay + pages.count + longPages.count + blockedReads.count
      + blockedPages.count
  }

  /// Whether reads, of clients or of the log, are left over for another turn.
  public var hasMore: Bool { hasReads || !fetches.isEmpty || hasPutOffWork }

  /// Whether a read waits for nothing but its turn.
  public var hasReads: Bool { !confirmed.isEmpty || !reads.isEmpty || !pages.isEmpty || !longPages.isEmpty }

  /// Answers of one turn, in bytes, after which the remaining reads wait for the next one.
  static let readBytesAtOnceMax = 512 << 10

  // MARK: Inputs

  public func step(_ part: ConsensusFrame.Part, now: Instant) {
    if isSwitching { return }
    if isResting {
      // The last heartbeat before a rest may be answered late.
      if case .heartbeatAnswer = part.message.body, part.message.term == raft.term { return }
      wake()
    }
    if part.retainedThrough > retainedThrough { retainedThrough = part.retainedThrough }
    raft.step(part.message, now: now)
    if part.followerClock > .zero { told(part, now: now) }
  }

  private func told(_ part: ConsensusFrame.Part, now: Instant) {
    guard part.message.term == raft.term else { return }
    if raft.isLeader {
      followerClocks.told(part.followerClock, by: part.message.from)
    } else if part.message.from == raft.leader, part.commit > 0 {
      freshness.told(part.commit, asOf: part.followerClock, applied: raft.applied, now: now)
    }
  }

  /// How old the state that this replica answers from may be: while it serves, for how long another leader may have been
  /// elected without its knowledge, usually zero. Nil if it has heard no leader.
  public func staleness(now: Instant) -> Span? {
    takeBeats()
    return isServing ? now.since(raft.soleUntil(now)) : freshness.staleness(now: now)
  }

  /// - Parameter grace: see ``RaftGroup/tick(_:grace:)``.
  public func tick(_ now: Instant, grace: Span = .zero) {
    if isSwitching || isResting { return }
    raft.tickIfDue(now, grace: grace)
    settleMembers(now: now)
  }

  /// See ``RaftGroup/pauseAppends(to:)``.
  public func pauseAppends(to isPaused: (NodeID) -> Bool) -> Bool {
    !isResting && raft.pauseAppends { isPaused($0.node) }
  }

  public func persisted(_ ticket: SyncTicket) { raft.persisted(ticket) }

  /// See ``RaftGroup/awaitsOwnSync()``.
  public var awaitsOwnSync: Bool { raft.awaitsOwnSync() }

  /// Drops the log as far as nobody needs it: it is durable in the store and in every member's log. Up to `forcedThrough`
  /// it goes even if a member lacks it: that one gets a snapshot.
  public func compact(journal: Journal, forcedThrough: LogIndex = 0) {
    if isSwitching { return }
    if raft.isLeader {
      retainedThrough = max(retainedThrough, raft.peers.reduce(LogIndex.max) { min($0, $1.match) })
    }
    // The log can be cut only where the membership is known. After a restart that may lie beyond the forced entry.
    let forced: LogIndex = forcedThrough > raft.compacted.index ? max(forcedThrough, recoveredThrough) : 0
    let through = min(droppable.index, max(retainedThrough, forced), raft.applied)
    guard through > raft.compacted.index, through >= recoveredThrough, let term = raft.term(at: through) else { return }
    let position = LogPosition(index: through, term: term)
    if through > retainedThrough { Probes.hit(.boundOfTheLogForcesASnapshot) }
    journal.compact(group, through: position, membership: raft.membership(at: through))
    raft.compact(through: position)
  }

  /// Up to where the store does without the log, whatever happens to the machine.
  private var droppable: LogPosition {
    #if GANTRY_PLANTS
      if Plants.planted == .logDroppedAtFlushed { return store.flushed }
    #endif
    return store.durable
  }

  // MARK: Outputs

  /// Acts on what came in, but for reads (``answerReads(_:output:)``). Once `time` is over the rest is left to the next
  /// turn: ``hasMore``.
  public func advance(journal: Journal, output: inout ReplicaOutput, now: Instant, time: inout TimeSlice) {
    if isSwitching { return }
    hasPutOffWork = false
    if !reads.isEmpty { askForReads(now: now, output: &output) }
    if !fetches.isEmpty { supply(journal: journal, output: &output) }
    while !isResting, let ready = raft.nextReady() {
      persist(ready, journal: journal, output: &output)
      send(ready, output: &output, now: now)
      if !ready.fetches.isEmpty {
        fetches += ready.fetches
        supply(journal: journal, output: &output)
      }
      if let offer = ready.snapshotOffer { output.snapshotOffers.append((group, offer)) }
      if ready.role != nil { roleChanged(output: &output) }
      apply(ready.committed, output: &output, now: now)
      for read in ready.reads { confirm(read) }
      for token in ready.abandonedReads { abandon(token, output: &output) }
      if !ready.committed.isEmpty, time.isOver(afterBytes: ready.committed.reduce(0) { $0 + 512 + $1.payload.count }) {
        hasPutOffWork = true
        return
      }
    }
  }

  private func persist(_ ready: Ready, journal: Journal, output: inout ReplicaOutput) {
    guard ready.hasWrite else { return }
    if let reset = ready.logReset {
      journal.compact(group, through: reset, membership: raft.membership(at: reset.index))
    }
    if let hardState = ready.hardState { journal.save(group, hardState) }
    if !ready.entries.isEmpty { journal.append(group, entries: ready.entries) }
    output.tickets.append((group, ready.ticket))
  }

  private func send(_ ready: Ready, output: inout ReplicaOutput, now: Instant) {
    guard !ready.messages.isEmpty || !ready.messagesAfterSync.isEmpty else { return }
    for message in ready.messages { output.messages.append(outgoing(message, now: now)) }
    for message in ready.messagesAfterSync { output.messagesAfterSync.append(outgoing(message, now: now)) }
  }

  private func outgoing(_ message: Message, now: Instant) -> ReplicaOutput.Outgoing {
    var part = ConsensusFrame.Part(
      group: group, retainedThrough: raft.isLeader ? retainedThrough : 0, message: message)
    switch message.body {
    case .heartbeat where raft.isEstablished:
      part.commit = raft.commit
      part.followerClock = followerClocks.reading(of: message.to, age: now.since(raft.soleUntil(now)))
    case .heartbeatAnswer: part.followerClock = now
    default: break
    }
    return ReplicaOutput.Outgoing(node: message.to.node, part: part)
  }

  /// Bytes of the log read from disk in one turn of the node: a member that lags far must not keep heartbeats waiting.
  static let fetchedBytesAtOnceMax = 1 << 20

  /// Entries that a lagging follower needs and the core no longer holds come from the journal's files.
  private func supply(journal: Journal, output: inout ReplicaOutput) {
    while output.fetchedBytes < Self.fetchedBytesAtOnceMax, let fetch = fetches.popFirst() {
      var entries: [Entry] = []
      do throws(JournalError) {
        entries = try journal.read(group, from: fetch.previous.index + 1, bytesMax: fetch.bytesMax)
      } catch {
        // What was compacted leads to a snapshot. Anything else is a log that is no longer what was promised.
        guard error.kind == .compacted else {
          output.damaged.append((group, "Its log cannot be read: \(error)."))
          continue
        }
      }
      output.fetchedBytes += entries.reduce(0) { $0 + $1.payload.count }
      entries.removeAll { $0.index > fetch.through }
      raft.supply(peer: fetch.peer, entries: entries, previous: fetch.previous)
    }
  }

  private func apply(_ entries: [Entry], output: inout ReplicaOutput, now: Instant) {
    guard let last = entries.last else { return }
    remembered.pass(to: now)
    for entry in entries {
      let made = entry.kind == .normal ? apply(entry, output: &output) : nil
      store.advance(to: entry.position)
      appliedTerm = entry.term
      if entry.index == cutIndex { reachedCut() }
      if sumsWanted { startChecksum(at: entry.index, output: &output) }
      if let order = rangeSumWanted { startRangeSum(order, at: entry.index, output: &output) }
      while waiting.count > 0, let waiter = waiting.next(through: entry.index) {
        guard let answer = waiter.answer ?? made else {
          fatalError("An applied entry has no answer for its operation.")
        }
        reply(waiter.to, answer, &output)
      }
    }
    output.hasApplied = true
    raft.applied(last.index)
    freshness.applied(last.index)
    lastAppliedAt = now
    if isServing && !wasLeader {
      wasLeader = true
      startServing()
    }
  }

  /// For a salvage: applies also the entries that are not known to be committed, since clients may have their answers.
  /// The replica must neither act nor be flushed afterwards.
  package func applyWholeLog(_ journal: Journal) throws {
    while store.applied.index < raft.last.index {
      var output = ReplicaOutput()
      let entries = try journal.read(group, from: store.applied.index + 1, bytesMax: Self.fetchedBytesAtOnceMax)
      guard !entries.isEmpty else { fatalError("A recovered log ends before its last entry.") }
      for entry in entries {
        if entry.kind == .normal { _ = apply(entry, output: &output) }
        store.advance(to: entry.position)
      }
    }
  }

  /// Pins the state of exactly this entry; the sum is computed later.
  private func startChecksum(at index: LogIndex, output: inout ReplicaOutput) {
    sumsWanted = false
    guard let shard, let view = view(output: &output) else { return }
    output.checksums.append(
      (group, index, ChecksumJob(view: view, ranges: shard.rowRanges, digests: shard.regions.digests)))
  }

  private func startRangeSum(_ order: RangeSumOrder, at index: LogIndex, output: inout ReplicaOutput) {
    rangeSumWanted = nil
    guard let shard, let view = view(output: &output) else { return }
    output.rangeSums.append((group, index, RangeSumJob(view: view, ranges: shard.rowRanges, order: order)))
  }

  private func view(output: inout ReplicaOutput) -> StoreView? {
    do { return try store.view() } catch {
      if error.isDamage { output.damaged.append((group, "Its store is damaged: \(error).")) }
      return nil
    }
  }

  /// Returns the answer that applying makes, where it makes one.
  private func apply(_ entry: Entry, output: inout ReplicaOutput) -> Answer? {
    let envelope: EntryEnvelope?
    do { envelope = try EntryEnvelope(entry.payload) } catch {
      fatalError("The entry at index \(entry.index) cannot be read: \(error.what).")
    }
    let start = envelope?.commandStart ?? 0
    if let catalog {
      let answer = Answer.catalogOutcome(catalog.apply(entry.payload, from: start, at: entry.position).encode())
      if let envelope { remembered.apply(envelope.stamp, answer) }
      return answer
    }
    if let envelope, applyPuts(of: entry, first: envelope) { return nil }
    var made: Answer?
    let timeMs = max(remembered.timeMs, envelope?.stamp.issuedAtMs ?? 0)
    switch shard?.apply(entry.payload, from: start, at: entry.position, timeMs: timeMs) {
    case .checksum: sumsWanted = true
    case .sumRange(let order): rangeSumWanted = order
    case .removeRows(let ranges): for range in ranges { output.dropped.append((group, range, entry.index)) }
    // A replica that failed to apply an entry may answer later ones from a wrong state.
    case .answer(let answer): made = shard?.damage == nil ? answer : .refused(.outcomeUnknown)
    case .setTime(let timeMs): remembered.setTime(timeMs)
    case nil: break
    }
    if let envelope { remembered.apply(envelope.stamp, answer(of: envelope, entry.payload, made)) }
    return made
  }

  /// Applies the puts that share an entry. False if the entry holds something else.
  private func applyPuts(of entry: Entry, first: EntryEnvelope) -> Bool {
    var (next, ordinal) = (Optional(first), UInt64(0))
    while let envelope = next, let answer = envelope.answer, !envelope.returnsNew,
      let end = shard?.applyPut(
        entry.payload, from: envelope.commandStart, at: entry.position,
        timeMs: max(remembered.timeMs, envelope.stamp.issuedAtMs), ordinal: ordinal)
    {
      remembered.apply(envelope.stamp, .written(answer))
      if end == entry.payload.count { return true }
      next = try? EntryEnvelope(entry.payload, from: end)
      ordinal += 1
    }
    guard ordinal == 0 else { fatalError("The entry at index \(entry.index) has something else after its puts.") }
    return false
  }

  /// The answer of a write as its entry tells it.
  private func answer(of envelope: EntryEnvelope, _ payload: [UInt8], _ made: Answer?) -> Answer {
    if case .feature(let bytes) = made { return .feature(bytes) }
    guard var write = envelope.answer else { return .done }
    if envelope.returnsNew {
      switch try? ShardCommand(payload, from: envelope.commandStart) {
      case .put(_, let item), .version(_, let item?, _): write.new = item
      default: break
      }
    }
    return .written(write)
  }

  /// The first leader of a new group enters what the group is for. No request comes before these entries.
  private func startServing() {
    #if GANTRY_PLANTS
      if Plants.planted == .forgottenOperationAfterLeaderChange { remembered = RememberedOperations() }
      if Plants.planted == .lockForgottenByNewLeader { shard?.locks.forgetLocks() }
    #endif
    if let catalog, catalog.catalog.shardMap == nil {
      if fixesScanOrder { _ = raft.propose(CatalogCommand.fixScanOrder.encode()) }
      _ = raft.propose(CatalogCommand.initialise(initialMap).encode())
    }
    if let catalog, catalog.catalog.release < Catalog.newestRelease {
      _ = raft.propose(CatalogCommand.useRelease(Catalog.newestRelease).encode())
    }
    if let shard, shard.range == nil, !shard.isClosed, let range = initialMap.range(of: group.shard) {
      _ = raft.propose(ShardCommand.own(range).encode())
    }
  }

  // MARK: Leadership

  var notLeader: Answer { .refused(.notLeader(leader: raft.isLeader ? nil : leader)) }

  static let wrongGroup = Answer.refused(.failed("The operation does not belong to this group."))

  private func roleChanged(output: inout ReplicaOutput) {
    guard !raft.isLeader else { return }
    wasLeader = false
    cutIndex = 0
    followerClocks.forget()
    shard?.stepDown()
    remembered.stepDown()
    for waiter in waiting.removeAll() {
      if waiter.isProposal { Probes.hit(.proposalOutlivesItsLeader) }
      reply(waiter.to, waiter.isProposal ? .refused(.outcomeUnknown) : notLeader, &output)
    }
  }

  func reply(_ to: ReplyTo, _ answer: Answer) -> ReplicaOutput.Reply { .init(to: to, term: raft.term, answer: answer) }

  func reply(_ to: ReplyTo, _ answer: Answer, _ output: inout ReplicaOutput) {
    output.replies.append(reply(to, answer))
  }

  /// Of the wanted nodes that have answered within `patience`, the one that is furthest.
  public func nextLeader(patience: Span, where isWanted: (NodeID) -> Bool) -> NodeID? {
    takeBeats()
    return raft.transferTarget(patience: patience) { isWanted($0.node) }?.node
  }

  /// Hands leadership to the member that is furthest, if there is one. Until it leads, or an election time-out has
  /// passed, changes are refused with `notLeader`.
  public func handOver(now: Instant) {
    takeBeats()
    guard let target = raft.transferTarget() else { return }
    Probes.hit(.leadershipIsHandedOver)
    _ = raft.transferLeadership(to: target, now: now)
  }

  /// There is proof that the process that led in that term has ended.
  public func leaderDied(in term: Term, now: Instant) {
    wake()
    if let leader = raft.leader { raft.leaderDied(leader, term: term, now: now) }
  }
}
