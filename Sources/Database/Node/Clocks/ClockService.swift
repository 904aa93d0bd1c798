import Environment
import Messages
import Raft
import Replicas

/// Compares this node's clock with those of other nodes and of coordinators. Each process sends its reading to every
/// node (``ClusterClock``).
final class ClockService: NodeService {
  private unowned let node: Node
  private let clock: ClusterClock
  private var tellers: [NodeID: ClockTeller] = [:]
  private var otherRegions: RegionClocks = RegionClocks()
  private var errorsNoticedAt: Instant?
  private var disputeNoticedAt: Instant?
  private var numbers: RequestNumbers
  /// The best estimate of the time at the last tick; nil if there was none.
  private(set) var wallTimeMs: WallTimeMs?
  private var tickedAt = Instant.zero

  private static let errorMsMax: Int64 = 60_000
  private static let noticeInterval = Span.seconds(600)

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    clock = node.maker.clock
    numbers = RequestNumbers(of: .clocks, from: firstRequest)
  }

  /// Records the reading of this node's clock, and sends it to the other nodes.
  ///
  /// - Parameter wallTimeMs: nil if the node has no clock.
  func tick(now: Instant, wallTimeMs: WallTimeMs?) {
    clock.tick(wallTimeMs, nodes: node.nodes, now: now)
    noticeDispute(now: now)
    noticeErrors(now: now)
    if let wallTimeMs { tell(wallTimeMs, now: now) }
    otherRegions.ask(for: node, &numbers, now: now)
    self.wallTimeMs = clock.bestTimeMs(now)
    tickedAt = now
  }

  private func tell(_ wallTimeMs: WallTimeMs, now: Instant) {
    let own = node.configuration.node
    for peer in node.nodes where peer != own {
      guard tellers[peer, default: ClockTeller()].isDue(now) else { continue }
      let reading = ClockReading(
        teller: .node(own), wallTimeMs: wallTimeMs, takenAfter: tellers[peer]?.answeredAt ?? 0)
      let request = Request(id: numbers.take(), shard: .metadata, operation: .tellTime(reading))
      tellers[peer, default: ClockTeller()].told(by: request.id, now: now)
      node.requests.send(request, to: peer)
    }
  }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .tellTime(let reading) = request.operation else { return false }
    clock.hear(reading, now: now)
    let time = clock.time(now)
    node.answer(
      to,
      .time(ClockAnswer(answeredAt: now.nanoseconds, earliestMs: time?.earliestMs, latestMs: time?.latestMs)))
    return true
  }

  let asker: RequestNumbers.Asker? = .clocks

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    guard case .time(let answer) = response.answer else { return }
    guard peer.region == nil else { return otherRegions.answered(response.id, answer, clock, now: now) }
    node.repair.heard(peer.node)
    guard tellers[peer.node]?.isAsked(response.id) == true else { return }
    _ = tellers[peer.node]?.answered(at: answer.answeredAt, now: now)
  }

  // MARK: Time

  /// The wall clock between two ticks.
  func wallTimeMs(at now: Instant) -> WallTimeMs? {
    wallTimeMs.map { $0 + now.since(tickedAt).nanoseconds / 1_000_000 }
  }

  /// The time that decides whether data is old enough to be deleted; nil while nothing may be deleted for its age.
  func ageTimeMs(now: Instant) -> WallTimeMs? { clock.ageTimeMs(now) }

  /// What time it is in the region; nil while that is not known.
  func agreedTime(now: Instant) -> AgreedTime? { clock.time(now) }

  // MARK: Warnings

  private static func isDue(after noticedAt: Instant?, now: Instant) -> Bool {
    noticedAt.map { now.since($0) >= noticeInterval } ?? true
  }

  private func noticeDispute(now: Instant) {
    guard Self.isDue(after: disputeNoticedAt, now: now), let apartMs: UInt64 = clock.lastingDisputeMs(now) else {
      return
    }
    disputeNoticedAt = now
    node.notice(
      nil,
      "The clocks of this region are \(apartMs / 1_000) s apart, and nothing tells which one is right. Set them: "
        + "changes may get wrong dates.")
  }

  /// Warns the operator of wrong clocks. Each node reports its own clock. The leader of the metadata group also reports
  /// those of coordinators.
  private func noticeErrors(now: Instant) {
    guard Self.isDue(after: errorsNoticedAt, now: now) else { return }
    for error in clock.errors(above: Self.errorMsMax) {
      let whose: String
      switch error.teller {
      case .node: whose = "This node's clock"
      case .coordinator(let name):
        guard node.replica(.metadata)?.isServing == true else { continue }
        whose = "The clock of \(name)"
      }
      errorsNoticedAt = now
      node.notice(
        nil,
        "\(whose) is \(abs(error.aheadMs) / 1_000) s \(error.aheadMs > 0 ? "ahead of" : "behind") the rest of the "
          + "region. Set this clock: a second wrong one could make data expire early.")
    }
  }
}

extension Node {
  /// How far this node's clock is ahead of the region's time; negative: behind. 0 while that time is not known.
  public var clockOffsetMs: Int64 {
    maker.clock.errors(above: 0).first { $0.teller == .node(configuration.node) }?.aheadMs ?? 0
  }
}
