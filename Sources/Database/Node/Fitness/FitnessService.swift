import Environment
import Messages
import Raft
import Replicas

/// Compares this node's disk and links with those of the nodes that share a group with it (docs/internals/disks.md).
final class FitnessService: NodeService {
  private static let interval = Span.milliseconds(125)
  /// With longer syncs, clients notice a change of leader.
  private static let quickSync = Span.milliseconds(100)

  private unowned let node: Node
  private var fitness = Fitness()
  private var figures = Fitness.Figures()
  private var links: [NodeID: LinkGauge] = [:]
  private var due = Instant.zero

  init(_ node: Node) { self.node = node }

  var impairment: Impairment? { fitness.impairment }

  /// Whether all nodes are fit, and this one is quick. Otherwise a change of leader would add to the trouble.
  func isCalm(now: Instant) -> Bool {
    figures.syncTime ?? .zero <= Self.quickSync && figures.losses ?? 0 <= Fitness.lossMargin
      && !links.keys.contains { isAvoided($0, now: now) }
  }

  /// Nil if the node is silent or idle.
  func standing(of peer: NodeID, now: Instant) -> Fitness.Standing? { links[peer]?.report(now: now)?.standing }

  func isAvoided(_ peer: NodeID, now: Instant) -> Bool { standing(of: peer, now: now) ?? .fit != .fit }

  func isAtReserve(_ peer: NodeID, now: Instant) -> Bool { links[peer]?.report(now: now)?.isAtReserve == true }

  func isAnyPeerAtReserve(now: Instant) -> Bool { links.keys.contains { isAtReserve($0, now: now) } }

  func received(_ frame: [UInt8], from peer: NodeID, now: Instant) {
    guard let pulse = try? Pulse(frame) else { return }
    links[peer, default: LinkGauge()].received(pulse, now: now)
    // An echo is an answer. A lossy node may miss the rarer questions about its clock for many seconds.
    if pulse.echo != nil { node.repair.heard(peer) }
  }

  func tick(now: Instant) {
    guard now >= due else { return }
    due = now + Self.interval
    let living = links.values.filter { $0.report(now: now) != nil }
    let others = living.compactMap { $0.report(now: now) }
    figures = Fitness.Figures(
      syncTime: node.log.syncs.atBest(now: now), losses: living.map(\.losses).lowerMedian,
      roundTrip: living.map { $0.shortestRoundTrip ?? .zero }.lowerMedian)
    judge(beside: others, now: now)
    var report = FitnessReport()
    report.standing = node.isDiskFull || node.log.isLeaving ? .impaired : fitness.standing
    report.isAtReserve = node.space.isReserveReached
    report.wantsPulses = report.standing != .fit || node.active.contains { !$0.isResting }
    report.figures = Fitness.Figures(
      syncTime: node.log.syncs.atWorst(now: now), losses: figures.losses,
      roundTrip: living.compactMap(\.lastRoundTrip).lowerMedian)
    if report.wantsPulses || others.contains(where: \.wantsPulses) { send(report, now: now) }
  }

  private func judge(beside others: [FitnessReport], now: Instant) {
    var others = others.map(\.figures)
    #if GANTRY_PLANTS
      if Plants.planted == .slowLeaderAlwaysLeaves { others = [Fitness.Figures(syncTime: .milliseconds(75))] }
    #endif
    // A write that waits for space says nothing about the disk's speed.
    if node.isDiskFull { others = [] }
    let wasFit = fitness.standing == .fit
    fitness.judge(figures, beside: others, sentBytes: exchange(&node.log.sentEntryBytes, with: 0), now: now)
    if wasFit, let impairment {
      node.notice(nil, "This node \(impairment.complaint), so it hands over its leaderships.")
    } else if !wasFit, fitness.standing == .fit {
      node.notice(nil, "This node is fit to lead again.")
    }
  }

  private func send(_ report: FitnessReport, now: Instant) {
    var peers: Set<NodeID> = []
    for replica in node.replicas { for voter in replica.raft.membership.voters { peers.insert(voter.node) } }
    for peer in node.nodes where peer != node.configuration.node && peers.contains(peer) {
      node.effects.consensus.append((peer, links[peer, default: LinkGauge()].pulse(report, now: now).encode(), true))
    }
  }
}

extension Node {
  /// Nil unless this node's disk or links are much worse than the others'.
  public var impairment: Impairment? { fitness.impairment }
}
