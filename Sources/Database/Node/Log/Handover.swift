import Environment
import Journal
import Messages
import Raft
import Replicas

/// Decides when a running node hands over its leaderships: if it is about to stop, its disk is full, or it is
/// impaired (``Fitness``).
struct Handover {
  /// The wait between two attempts for one group. It doubles each time, so that members whose disks are all full
  /// do not pass the leadership around without end.
  private static let retryIntervals = (shortest: Span.seconds(1), longest: Span.seconds(16))
  /// A longer wait than this means that several attempts have failed.
  private static let hopefulInterval = Span.seconds(2)
  /// After this long without an attempt, a group starts from the shortest wait again.
  private static let memory = Span.seconds(60)

  private(set) var isLeaving = false
  private var tries: [(group: GroupID, at: Instant, interval: Span)] = []

  mutating func leave() { isLeaving = true }

  /// - Parameter isAtReserve: the node can still lead reads and deletes, so only a fit node takes over (``DiskReserve``).
  mutating func tick(
    _ replicas: [Replica], isDiskFull: Bool, isAtReserve: Bool, _ fitness: FitnessService, now: Instant
  ) {
    guard isLeaving || isDiskFull || isAtReserve || fitness.impairment != nil else { return }
    tries.removeAll { now.since($0.at) >= Self.memory }
    for replica in replicas where replica.raft.isLeader {
      if isLeaving || isDiskFull {
        guard mayTry(replica.group, now) else { continue }
        let patience = replica.raft.configuration.electionTimeoutMin
        let fit = replica.nextLeader(patience: patience) { !fitness.isAvoided($0, now: now) }
        if let fit { replica.handOver(to: fit, now: now) } else { replica.handOver(now: now) }
      } else if let better = Self.betterLeader(of: replica, fitness, now: now) {
        // Over lossy links an attempt fails by chance, and a longer wait does not help the next one.
        guard mayTry(replica.group, now, backsOff: fitness.impairment != .lossyLinks) else { continue }
        replica.handOver(to: better, now: now)
      }
    }
  }

  private static func betterLeader(of replica: Replica, _ fitness: FitnessService, now: Instant) -> NodeID? {
    // Over bad links every answer is late.
    let patience = replica.raft.configuration.electionTimeoutMax
    func best(_ standing: Fitness.Standing) -> NodeID? {
      replica.nextLeader(patience: patience) { fitness.standing(of: $0, now: now) == standing }
    }
    #if GANTRY_PLANTS
      if Plants.planted == .impairedLeaderStays { return nil }
      if Plants.planted == .slowLeaderAlwaysLeaves { return best(.fit) ?? best(.impaired) }
    #endif
    // A leader's own traffic can fill its links, and would fill those of the next one. So that sends no group back.
    return best(.fit) ?? (fitness.impairment == .slowDisk ? best(.recovering) : nil)
  }

  /// Whether another member may soon lead the group. False after several handovers failed or were handed back.
  func isHopeful(_ group: GroupID) -> Bool {
    tries.first { $0.group == group }.map { $0.interval <= Self.hopefulInterval } ?? true
  }

  private mutating func mayTry(_ group: GroupID, _ now: Instant, backsOff: Bool = true) -> Bool {
    guard let position = tries.firstIndex(where: { $0.group == group }) else {
      tries.append((group, now, Self.retryIntervals.shortest))
      return true
    }
    let last = tries[position]
    guard now.since(last.at) >= (isLeaving ? .milliseconds(20) : last.interval) else { return false }
    let next = backsOff ? last.interval + last.interval : Self.retryIntervals.shortest
    tries[position] = (group, now, min(next, Self.retryIntervals.longest))
    return true
  }
}
