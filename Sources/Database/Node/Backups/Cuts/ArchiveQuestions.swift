import Catalog
import Environment
import Messages
import Raft
import Replicas

/// The questions of coordinators that wait for a cut.
final class ArchiveQuestions {
  private struct Waiting {
    var question: ArchiveQuestion
    let to: ReplyTo
    let until: Instant
  }

  private unowned let archiver: Archiver
  private var waiting: [Waiting] = []

  /// Less than a coordinator waits for an answer.
  private static let holdTime: Span = .milliseconds(300)
  private static let waitingMax: Int = 1_024

  init(_ archiver: Archiver) { self.archiver = archiver }

  private var node: Node { archiver.node }

  func take(_ question: ArchiveQuestion, to: ReplyTo, now: Instant) {
    guard node.archiveJobs.hasStore else { return node.answer(to, .refused(.failed(ArchiveJobs.noStore))) }
    guard waiting.count < Self.waitingMax else { return node.answer(to, .refused(.overloaded)) }
    archiver.tracks.first { $0.table.id == question.table }?.findPeriod(with: node.archiveJobs)
    waiting.append(Waiting(question: question, to: to, until: now + Self.holdTime))
  }

  func answer(now: Instant) {
    guard !waiting.isEmpty else { return }
    let metadata: Replica? = node.replica(.metadata)
    waiting = waiting.compactMap { (asked: Waiting) -> Waiting? in
      var asked: Waiting = asked
      guard let answer: Answer = answer(to: &asked, leader: metadata?.leader, now: now) else { return asked }
      node.answer(asked.to, answer, term: metadata?.raft.term ?? 0)
      node.wantsTurn = true
      return nil
    }
  }

  /// Nil while the question waits.
  private func answer(to asked: inout Waiting, leader: NodeID?, now: Instant) -> Answer? {
    guard let catalog: Catalog = archiver.catalog else {
      return .refused(.notLeader(leader: leader == node.configuration.node ? nil : leader))
    }
    let (table, wait): (TableID, ArchiveWait) = (asked.question.table, asked.question.wait)
    let track: ArchiveTrack? = archiver.tracks.first { $0.table.id == table && $0.phase != .stopping }
    asked.question.askedAtMs = asked.question.askedAtMs ?? archiver.timeMs(now)
    var isWaiting: Bool = catalog.table(table).map { catalog.wantsArchive($0) } ?? false
    if wait == .checkpoint {
      isWaiting = !hasCheckpoint(for: asked.question, catalog, now: now)
    } else if let track, let askedAtMs: UInt64 = asked.question.askedAtMs {
      isWaiting = !track.hasReached(wait, afterMs: askedAtMs)
      if isWaiting { demand(wait, of: track, afterMs: askedAtMs) }
    }
    guard !isWaiting || asked.until <= now else { return nil }
    return ArchiveAnswer(period: track?.period, isWaiting: isWaiting, askedAtMs: asked.question.askedAtMs).answer
  }

  /// The time comes back from a client. One in the future would hurry every round until then.
  private func hasCheckpoint(for question: ArchiveQuestion, _ catalog: Catalog, now: Instant) -> Bool {
    guard let askedAtMs = question.askedAtMs, let nowMs = archiver.timeMs(now), askedAtMs <= nowMs else { return false }
    return archiver.checkpoints.coverWrites(catalog, beforeMs: askedAtMs)
  }

  private func demand(_ wait: ArchiveWait, of track: ArchiveTrack, afterMs: UInt64) {
    if afterMs > track.wantedAfterMs.cut { archiver.rounds.hurry() }
    track.demand(wait, afterMs: afterMs)
  }
}
