import DequeModule
import Environment
import Messages
import Raft
import Replicas
import Shards

/// Expires client tokens and the watches of transactional reads.
///
/// Tokens age on the node's monotonic clock, so no wall clock can shorten their life (TRAPS 33). Every replica notes how
/// far it had applied its log at which time. After a restart the notes are gone, and tokens live longer.
final class TransactionAging: NodeService {
  private unowned let node: Node
  private var notes: [GroupID: Deque<(at: Instant, applied: LogIndex)>] = [:]
  private var nextNoteAt: Instant = .zero
  private var nextWatchAt: Instant = .zero

  /// A watch lives between one and two of these.
  private static let watchInterval: Span = .seconds(2)
  /// Tokens outlive their time by at most two notes.
  private static let notesInLifetime: UInt64 = 60

  init(_ node: Node) { self.node = node }

  private var lifetime: Span {
    #if GANTRY_PLANTS
      if Plants.planted == .tokenDroppedEarly { return .milliseconds(100) }
    #endif
    return node.configuration.tokenLifetime
  }

  func tick(now: Instant) {
    if now >= nextWatchAt {
      nextWatchAt = now + Self.watchInterval
      for replica in node.replicas { replica.shard?.watches.age() }
    }
    guard now >= nextNoteAt else { return }
    nextNoteAt = now + Span(nanoseconds: lifetime.nanoseconds / Self.notesInLifetime)
    for replica in node.replicas { expireTokens(of: replica, now: now) }
  }

  private func expireTokens(of replica: Replica, now: Instant) {
    // Children go on with their parent's notes. Its entries after the split have indexes that they use too.
    guard replica.shard?.isClosed != true else { return }
    if notes[replica.group] == nil, let parent = replica.shard?.splitting.parent {
      notes[replica.group] = notes[GroupID(parent)]
    }
    guard let tokens = replica.shard?.tokens, !tokens.isEmpty else {
      notes[replica.group] = nil
      return
    }
    notes[replica.group, default: []].append((now, replica.raft.applied))
    var expired: LogIndex = 0
    while let note = notes[replica.group]?.first, now.since(note.at) >= lifetime {
      expired = note.applied
      notes[replica.group]?.removeFirst()
    }
    guard expired > tokens.expiredThrough, node.log.hasRoom else { return }
    _ = replica.propose(.entry(ExpireTokens(through: expired)))
  }

  func left(_ replica: Replica, now: Instant) { notes[replica.group] = nil }
}
