import Catalog
import DequeModule
import Environment
import Items
import Messages
import Raft
import Shards

/// Reads: asked for together once a turn, confirmed by a round of heartbeats, answered within a budget.
extension Replica {
  /// Under the lease the reads are answered at the end of the turn (``answerLeased(_:output:)``), else they wait for a
  /// round.
  @inline(never) func askForReads(now: Instant, output: inout ReplicaOutput) {
    takeBeats()
    guard !(isServing && raft.holdsLease(at: now)) else { return }
    Probes.hit(.readFallsBackToARound)
    let batch = reads
    reads = []
    guard raft.requestRead(nextReadToken, now: now) else {
      for read in batch { reply(read.to, notLeader, &output) }
      return
    }
    readBatches.append((nextReadToken, batch))
    readsUnderWay += batch.count
    nextReadToken += 1
  }

  /// Answers what may be answered, as far as the turn has time. Long pages follow by ``goOnWithPages(_:output:)``.
  public func answerReads(_ turn: inout ReadTurn, output: inout ReplicaOutput) {
    guard !isSwitching else { return }
    answerConfirmed(&turn, output: &output)
    answerLeased(&turn, output: &output)
  }

  /// Reads first and asks for the time afterwards: a process that stood still in between finds its lease expired and its
  /// answers worthless. What is not answered waits for the next turn.
  ///
  /// A page only waits for the proof. When the lease was found to hold, the page had been asked for and nobody else led:
  /// whatever this replica has applied from then on is new enough for it.
  private func answerLeased(_ turn: inout ReadTurn, output: inout ReplicaOutput) {
    guard !reads.isEmpty, isServing else { return }
    var answers: [ReplicaOutput.Reply] = []
    var later: [WaitingAnswers.Waiting] = []
    var proven: [Read] = []
    var (bytes, last, taken) = (0, 0, 0)
    for read in reads {
      guard bytes < Self.readBytesAtOnceMax, !turn.items.isOver(afterBytes: last) else { break }
      taken += 1
      if case .answer(let answer, let after?) = read.work, after > raft.applied {
        later.append(.init(index: after, to: read.to, answer: answer, isProposal: false))
        continue
      }
      if read.isPage || turn.isBlocked(read.to) {
        proven.append(read)
        continue
      }
      let answer = answer(read.work)
      last = answer.cost
      bytes += last
      answers.append(reply(read.to, answer))
    }
    guard raft.holdsLease(at: turn.clock()) else { return }
    reads.removeFirst(taken)
    output.replies += answers
    for waiter in later { waiting.append(waiter) }
    for read in proven { perform(read.work, to: read.to) }
  }

  func confirm(_ ready: ReadyRead) {
    guard let batch = readBatches.popFirst(), batch.token == ready.token else {
      fatalError("Reads are confirmed in the order in which they were asked for.")
    }
    for read in batch.reads {
      if case .answer(let answer, let after?) = read.work, after > raft.applied {
        readsUnderWay -= 1
        waiting.append(.init(index: after, to: read.to, answer: answer, isProposal: false))
      } else {
        readsUnderWay -= 1
        perform(read.work, to: read.to)
      }
    }
  }

  /// Answers a read that needs no confirmation, in its turn.
  func perform(_ work: Read.Work, to: ReplyTo) {
    if case .range(let range) = work {
      pages.append(PageUnderWay(to: to, page: UnfinishedPage(range)))
    } else {
      confirmed.append(Read(to: to, work: work))
      readsUnderWay += 1
    }
  }

  private func answerConfirmed(_ turn: inout ReadTurn, output: inout ReplicaOutput) {
    var (bytes, last) = (0, 0)
    while bytes < Self.readBytesAtOnceMax, !turn.items.isOver(afterBytes: last), let read = confirmed.popFirst() {
      readsUnderWay -= 1
      if turn.isBlocked(read.to) {
        blockedReads.append(read)
        continue
      }
      var answer = answer(read.work)
      // A follower may not have applied yet that there is such a table.
      if !isServing, case .refused(.unknownTable) = answer { answer = notLeader }
      last = answer.cost
      bytes += last
      reply(read.to, answer, &output)
    }
  }

  /// Reads for these connections go on: their peers have taken what they were sent.
  public func unblock(_ connections: Set<UInt64>) {
    guard !blockedReads.isEmpty || !blockedPages.isEmpty else { return }
    let (reads, pages) = (blockedReads, blockedPages)
    (blockedReads, blockedPages) = ([], [])
    for read in reads {
      if read.to.isOf(connections) { perform(read.work, to: read.to) } else { blockedReads.append(read) }
    }
    for page in pages {
      if page.to.isOf(connections) { self.pages.append(page) } else { blockedPages.append(page) }
    }
  }

  /// Drops the reads that nobody waits for any more, and returns where their answers would have gone.
  public func dropReads(where isUnwanted: (ReplyTo) -> Bool) -> [ReplyTo] {
    var dropped: [ReplyTo] = []
    func drops(_ to: ReplyTo) -> Bool {
      guard isUnwanted(to) else { return false }
      dropped.append(to)
      return true
    }
    confirmed.removeAll { drops($0.to) }
    readsUnderWay -= dropped.count
    reads.removeAll { drops($0.to) }
    blockedReads.removeAll { drops($0.to) }
    blockedPages.removeAll { drops($0.to) }
    pages.removeAll { drops($0.to) }
    longPages.removeAll { drops($0.to) }
    return dropped
  }

  func abandon(_ token: UInt64, output: inout ReplicaOutput) {
    guard let position = readBatches.firstIndex(where: { $0.token == token }) else { return }
    let batch = readBatches.remove(at: position).reads
    readsUnderWay -= batch.count
    for read in batch { reply(read.to, notLeader, &output) }
  }

  func answer(_ work: Read.Work) -> Answer {
    switch work {
    case .answer(let answer, _): return answer
    case .get(let key): return shard?.get(key) ?? Self.wrongGroup
    case .feature(let read): return shard.map { read.answer(from: $0) } ?? Self.wrongGroup
    case .range: fatalError("A page is read in slices.")
    case .stream(let read): return shard?.streams.read(read) ?? Self.wrongGroup
    case .catalog(let version):
      guard let catalog else { return Self.wrongGroup }
      return .catalog(catalog.version > version ? catalog.encoded : nil)
    }
  }
}

extension StreamRecord {
  fileprivate var cost: Int { 64 + (old?.bytes.count ?? 0) + (new?.bytes.count ?? 0) }
}

extension ReplyTo {
  fileprivate func isOf(_ connections: Set<UInt64>) -> Bool {
    guard case .connection(let connection, _) = self else { return false }
    return connections.contains(connection)
  }
}

extension Answer {
  /// What an answer takes of a turn's budget, in bytes: what was read for it, and something for the work itself.
  var cost: Int {
    let fixed = 1 << 10
    switch self {
    case .page(let page): return fixed + Int(page.scannedBytes)
    case .item(let item): return fixed + (item?.bytes.count ?? 0)
    case .itemPart(_, let wholeBytes): return fixed + Int(wholeBytes)
    case .conditionFailed(let old, _): return fixed + (old?.bytes.count ?? 0)
    case .catalog(let bytes): return fixed + (bytes?.count ?? 0)
    case .feature(let bytes): return fixed + bytes.count
    case .stream(let page): return fixed + page.records.reduce(0) { $0 + $1.cost }
    case .written, .catalogOutcome, .done, .notYet, .checksumAt, .member, .replacement, .indexed, .mark, .sizes, .time,
      .refused:
      return fixed
    }
  }
}
