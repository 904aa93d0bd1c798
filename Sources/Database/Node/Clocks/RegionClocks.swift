import Environment
import Messages
import Replicas

/// Asks the nodes of other regions for their time while the clocks of this region disagree.
///
/// Two clocks that differ cannot tell which of them is right. A wrong time would get into the versions of replicated items,
/// and other regions would not take those changes.
struct RegionClocks {
  /// Requests whose answers are still new enough.
  private var asked: [(request: UInt64, at: Instant)] = []

  private static let interval: Span = .milliseconds(250)
  private static let delayMax: Span = .seconds(2)

  mutating func ask(for node: Node, _ numbers: inout RequestNumbers, now: Instant) {
    guard node.maker.clock.isDisputed, asked.last.map({ now.since($0.at) >= Self.interval }) ?? true else { return }
    asked.removeAll { now.since($0.at) > Self.delayMax }
    // The receiver ignores a reading without `takenAfter`, and answers with its region's time.
    let reading: ClockReading = ClockReading(teller: .node(node.configuration.node), wallTimeMs: 0, takenAfter: 0)
    for region in node.regions.others {
      for peer in region.nodes {
        let request: Request = Request(id: numbers.take(), shard: .metadata, operation: .tellTime(reading))
        asked.append((request.id, now))
        node.requests.send(request, to: peer, of: region.name)
      }
    }
  }

  func answered(_ request: UInt64, _ answer: ClockAnswer, _ clock: ClusterClock, now: Instant) {
    guard asked.contains(where: { $0.request == request && now.since($0.at) <= Self.delayMax }),
      let earliestMs: UInt64 = answer.earliestMs, let latestMs: UInt64 = answer.latestMs
    else { return }
    clock.hearOtherRegion(AgreedTime(earliestMs: earliestMs, latestMs: latestMs), now: now)
  }
}
