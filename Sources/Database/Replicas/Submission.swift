import Bytes
import Catalog
public import Environment
import Items
public import Messages
import Raft
public import Shards

/// How an operation enters a replica.
extension Replica {
  /// Entries in memory that are not yet on a majority, in bytes, beyond which writes are refused as overloaded.
  static let backlogBytesMax = 64 << 20

  /// Answers at once where it can, by the returned value; else later, through the output of ``advance(journal:output:now:)``.
  ///
  /// - Parameter progress: lets a transaction stop after a step. It then gets no answer until it is submitted again.
  public func submit(_ request: Request, to: ReplyTo, now: Instant, progress: TransactionProgress? = nil) -> Answer? {
    if isSwitching { return notLeader }
    if isResting { keepActive() }
    if let shard, shard.stage >= .closing, case .handled(let answer) = admitWhileClosed(request, to: to, shard) {
      return answer
    }
    switch request.operation {
    case .write(let write): return submit(write, request, to: to, now: now)
    case .get(let key, let consistent):
      if consistent, leadsFenced(key.table) { return .refused(.unknownTable) }
      return read(.get(key), to: to, consistent: consistent, now: now)
    case .range(let range):
      if range.consistent, !range.followsArrival, leadsFenced(range.lower.table) { return .refused(.unknownTable) }
      return read(.range(range), to: to, consistent: range.consistent, now: now)
    case .feature(let feature): return submit(feature: feature, request, to: to, now: now, progress)
    case .catalogRead(let version):
      guard catalog != nil else { return Self.wrongGroup }
      return read(.catalog(version: version), to: to, consistent: true, now: now)
    case .catalogCommand(let command): return submit(command, request, to: to, now: now)
    case .configureTable(let bytes): return configure(bytes, to: to)
    case .dropTable(let table):
      guard let shard else { return Self.wrongGroup }
      return settle(.drop(table), isDone: shard.hasDropped(table), to: to)
    case .confirmIndex(let index):
      guard let shard else { return Self.wrongGroup }
      guard isServing else { return notLeader }
      return shard.indexRows.isComplete(index) ? .done : .notYet
    case .checksum:
      guard shard != nil else { return Self.wrongGroup }
      return propose(.checksum, to: to) { .checksumAt($0) }
    case .describeMember, .relay, .assign, .changeMembers, .rangeSummed, .differs, .tellTime: return Self.wrongGroup
    case .placeReplicas(let nodes, let version): return place(on: nodes, version: version)
    case .index(let batch): return submit(batch, to: to)
    case .region(let batch): return submit(batch, to: to, now: now)
    case .regionMark(let read): return submit(read, to: to, now: now)
    case .closeTable(let table, let regions):
      guard let shard else { return Self.wrongGroup }
      guard isServing else { return notLeader }
      if shard.regions.mustClose(table) {
        _ = propose(.closeTable(table))
        return .notYet
      }
      return shard.regions.isSettled(table, in: regions) ? .done : .notYet
    case .confirmReplica(let table, let region):
      guard let shard else { return Self.wrongGroup }
      guard isServing else { return notLeader }
      // The quorum must also have what was written or locked just before the fence.
      if region == StrongQuorum.name, !shard.regions.isSettled(table, in: [region]) { return .notYet }
      return shard.regions.isCopied(table, to: region) ? .done : .notYet
    case .stream(let read): return self.read(.stream(read), to: to, consistent: true, now: now)
    case .sizes(let tables):
      guard let shard else { return Self.wrongGroup }
      return shard.sizes(of: tables).map { .sizes($0) } ?? (isServing ? .sizes([]) : notLeader)
    case .replaceReplica(let node, let old): return replace(node, old: old.map { ReplicaID($0) }, to: to)
    }
  }

  private func submit(_ write: ItemWrite, _ request: Request, to: ReplyTo, now: Instant) -> Answer? {
    guard let shard else { return Self.wrongGroup }
    var stamp = request.stamp
    if case .handled(let answer) = admit(request, &stamp, to: to, now: now) { return answer }
    switch shard.evaluate(write, timeMs: issueTimeMs(stamp, now: now), origin: stamp?.origin) {
    case .refuse(let refusal): answerWithoutEntry(.refused(refusal), after: nil, nil, to: to)
    case .propose(let command, let image, let answer):
      let stamped: [UInt8]? = stamp.map { stamp in
        EntryEnvelope.encode(stamp, answer, sizeHint: command.sizeHint) { command.encode(into: &$0) }
      }
      let payload: [UInt8] = stamped ?? command.encode()
      guard payload.count <= changeBytesMax else { return refuseAsTooLarge(stamp, to: to) }
      let made = Answer.written(answer)
      let mayShare = if case .put = command { stamp != nil && answer.new == nil } else { false }
      guard let index = propose(payload, to: to, answer: made, mayShare: mayShare) else { return notLeader }
      if let stamp { remembered.propose(stamp, at: index, made) }
      shard.proposed(write.key, image, time: command.time, at: index, origin: stamp?.origin)
    case .answer(let answer, let after): answerWithoutEntry(answer, after: after, stamp, to: to)
    }
    return nil
  }

  /// What an applied entry says is true whoever leads; else the answer comes by the entry that is proposed here.
  private func submit(_ batch: IndexBatch, to: ReplyTo) -> Answer? {
    guard let shard else { return Self.wrongGroup }
    guard isServing else { return notLeader }
    if let answer = shard.indexRows.knownAnswer(to: batch) { return answer }
    guard raft.cachedBytes < Self.backlogBytesMax else { return .refused(.overloaded) }
    return propose(ShardCommand.index(batch).encode(), to: to, answer: nil) == nil ? notLeader : nil
  }

  /// Changes from another region: the same, and what this leader's clients write from now on finds them.
  private func submit(_ batch: RegionBatch, to: ReplyTo, now: Instant) -> Answer? {
    guard let shard else { return Self.wrongGroup }
    guard isServing else { return notLeader }
    if let answer = shard.regions.knownAnswer(to: batch) { return answer }
    guard raft.cachedBytes < Self.backlogBytesMax, let batch = shard.regions.beforeLocks(batch),
      shard.regions.canForesee(batch)
    else { return .refused(.overloaded) }
    guard let index = propose(dated(.region(batch), now: now), to: to, answer: nil) else { return notLeader }
    shard.regions.foresee(batch, at: LogPosition(index: index, term: raft.term))
    return nil
  }

  /// A mark is given once leadership is proved: a former leader's would be about too little.
  private func submit(_ read: RegionMarkRead, to: ReplyTo, now: Instant) -> Answer? {
    guard let shard else { return Self.wrongGroup }
    guard isServing else { return notLeader }
    guard let mark = shard.regions.mark(of: read.table),
      shard.settings(of: read.table)?.replication?.others.contains(read.region) == true
    else { return .refused(.unknownTable) }
    // One broken clock must not move all others: its region asks again until that time has come.
    if isFarAhead(read.time, now: now) { return .notYet }
    if shard.regions.mustRaiseClock(of: read.table, to: read.time) {
      _ = propose(.raiseClock(read.table, to: read.time))
      return .notYet
    }
    reads.append(Read(to: to, work: .answer(.mark(mark), after: nil)))
    return nil
  }

  private func submit(_ command: [UInt8], _ request: Request, to: ReplyTo, now: Instant) -> Answer? {
    guard catalog != nil else { return Self.wrongGroup }
    guard let decoded = try? CatalogCommand(command) else {
      return .refused(.failed("The catalog command cannot be read."))
    }
    var stamp = request.stamp
    if case .handled(let answer) = admit(request, &stamp, to: to, now: now) { return answer }
    let command = dated(decoded, now: now)?.encode() ?? command
    let payload = stamp.map { stamp in
      EntryEnvelope.encode(stamp, nil, sizeHint: command.count) { $0.raw(command) }
    }
    guard let index = propose(payload ?? command, to: to, answer: nil) else { return notLeader }
    if let stamp { remembered.propose(stamp, at: index, nil) }
    return nil
  }

  func read(_ work: Read.Work, to: ReplyTo, consistent: Bool, now: Instant) -> Answer? {
    if !consistent, let staleness = staleness(now: now), staleness <= Freshness.stalenessMax {
      if !isServing {
        followerReads += 1
        Probes.hit(.followerServesARead)
      }
      perform(work, to: to)
      return nil
    }
    guard isServing else { return notLeader }
    reads.append(Read(to: to, work: work))
    return nil
  }

  /// Nil once proposed; `answer` makes the answer from the entry's index.
  private func propose(_ command: ShardCommand, to: ReplyTo, answer: (LogIndex) -> Answer) -> Answer? {
    let next = raft.last.index + 1
    guard isServing, propose(command.encode(), to: to, answer: answer(next)) != nil else { return notLeader }
    return nil
  }

  private func configure(_ bytes: [UInt8], to: ReplyTo) -> Answer? {
    guard let shard else { return Self.wrongGroup }
    guard let settings = try? TableSettings(bytes) else {
      return .refused(.failed("The table's settings cannot be read."))
    }
    let known = shard.settings(of: settings.id)?.version
    return settle(.configure(settings), isDone: known.map { $0 >= settings.version } ?? false, to: to)
  }

  /// Proposes a change of the shard's settings unless it was made before.
  private func settle(_ command: ShardCommand, isDone: Bool, to: ReplyTo) -> Answer? {
    guard isServing else { return notLeader }
    guard isDone else { return propose(command, to: to) { _ in .done } }
    reads.append(Read(to: to, work: .answer(.done, after: nil)))
    return nil
  }
}
