import Environment
import Messages
import Raft
import Replicas
import Shards

/// Decides when a shard closes for its split, within one term of its leader (TRAPS 64).
struct ParentLeader {
  enum Decision: Equatable {
    case wait
    /// Let the open transactions end, and close as soon as they have.
    case drain
    case abandon(String)
  }

  let term: Term
  private var reports: [NodeID: (isReady: Bool, at: Instant)] = [:]
  /// When a majority was last known to copy.
  private var copyingAt: Instant
  private var majorityReadySince: Instant?
  private var drainEnd = Instant.zero
  private var drains: UInt64 = 0

  private static let reportLifetime = Span.milliseconds(500)
  /// How long a majority waits for the other replicas.
  private static let patience = Span.seconds(2)
  private static let silenceMax = Span.seconds(15)
  /// New transactions wait during a drain. Each failed one makes the next one and the rest before it longer.
  private static let drainMs: UInt64 = 100
  private static let drainsMax: UInt64 = 10

  init(term: Term, now: Instant) {
    self.term = term
    copyingAt = now
  }

  mutating func take(_ report: ReportCopies, now: Instant) { reports[report.node] = (report.isReady, now) }

  mutating func decide(voters: [NodeID], mayClose: Bool, now: Instant) -> Decision {
    if now < drainEnd { return .drain }
    guard drains < Self.drainsMax else { return .abandon("its open transactions did not end") }
    let copying = voters.compactMap { reports[$0] }.filter { now.since($0.at) <= Self.reportLifetime }
    if 2 * copying.count > voters.count { copyingAt = now }
    guard now.since(copyingAt) < Self.silenceMax else { return .abandon("too few of its nodes can copy its rows") }
    let ready = copying.count(where: \.isReady)
    guard 2 * ready > voters.count else { return .wait }
    let since = majorityReadySince ?? now
    majorityReadySince = since
    guard mayClose, ready == voters.count || now.since(since) >= Self.patience,
      now >= drainEnd + .milliseconds(5 * drains * Self.drainMs)
    else { return .wait }
    drains += 1
    drainEnd = now + .milliseconds(drains * Self.drainMs)
    return .drain
  }
}
