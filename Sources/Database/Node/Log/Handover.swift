import Environment
import Journal
import Raft
import Replicas

/// Decides when a running node hands over its leaderships: if it is about to stop, its disk is full, or its disk is
/// slower than those of the other members.
struct Handover {
  /// The wait between two attempts for one group. It doubles each time, so that members whose disks are all full or
  /// slow do not pass the leadership around without end.
  private static let retryIntervals = (shortest: Span.seconds(1), longest: Span.seconds(16))
  /// A longer wait than this means that several attempts have failed.
  private static let hopefulInterval = Span.seconds(2)
  /// After this long without an attempt, a group starts from the shortest wait again.
  private static let memory = Span.seconds(60)
  /// The disk counts as slow if a sync takes this long while another member has synced the same entries.
  static let slowSync = Span.milliseconds(250)

  private(set) var isLeaving = false
  private var tries: [(group: GroupID, at: Instant, interval: Span)] = []

  mutating func leave() { isLeaving = true }

  /// - Parameter syncSince: when the sync under way began; nil if there is none.
  mutating func tick(_ replicas: [Replica], isDiskFull: Bool, syncSince: Instant?, now: Instant) {
    let isSlow = syncSince.map { now.since($0) >= Self.slowSync } ?? false
    guard isLeaving || isDiskFull || isSlow else { return }
    tries.removeAll { now.since($0.at) >= Self.memory }
    for replica in replicas where replica.raft.isLeader {
      guard isLeaving || isDiskFull || replica.isBehindAnotherMember, mayTry(replica.group, now) else { continue }
      replica.handOver(now: now)
    }
  }

  /// Whether another member may soon lead the group. False after several handovers failed or were handed back.
  func isHopeful(_ group: GroupID) -> Bool {
    tries.first { $0.group == group }.map { $0.interval <= Self.hopefulInterval } ?? true
  }

  private mutating func mayTry(_ group: GroupID, _ now: Instant) -> Bool {
    guard let position = tries.firstIndex(where: { $0.group == group }) else {
      tries.append((group, now, Self.retryIntervals.shortest))
      return true
    }
    let last = tries[position]
    guard now.since(last.at) >= (isLeaving ? .milliseconds(20) : last.interval) else { return false }
    let next = Span(nanoseconds: 2 * last.interval.nanoseconds)
    tries[position] = (group, now, min(next, Self.retryIntervals.longest))
    return true
  }
}
