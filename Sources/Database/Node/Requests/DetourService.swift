import Environment
public import Messages
import Replicas

/// Finds the nodes that this one reaches only through another node (``Detours``).
///
/// A relay belongs to the sender's or the receiver's cluster. So no item passes a region that may not hold it.
final class DetourService: NodeService {
  typealias Peer = OpenRequests.Peer

  private unowned let node: Node
  var detours = Detours<Peer>()
  private var numbers: RequestNumbers
  private var roundAt = Instant.zero

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    numbers = RequestNumbers(of: .detours, from: firstRequest)
  }

  /// Nil if the request goes directly.
  func relay(for request: Request, to peer: Peer) -> Peer? {
    switch request.operation {
    // The first two rest on the link itself: on its delay, and on its handshake.
    case .tellTime, .describeMember, .relay: return nil
    default: break
    }
    #if GANTRY_PLANTS
      if Plants.planted == .strongFeedTakesNoDetour, case .region = request.operation { return nil }
    #endif
    return detours.relay(for: peer)
  }

  /// Whether one of these nodes is reached only by a detour.
  func goesAround(anyOf nodes: [NodeID]) -> Bool {
    nodes.contains { detours.relay(for: Peer(node: $0)) != nil }
  }

  func knows(_ peer: Peer) -> Bool { nodes(of: peer.region).contains(peer.node) }

  private func nodes(of region: String?) -> [NodeID] {
    guard let region else { return node.nodes }
    return node.regions.others.first { $0.name == region }?.nodes ?? []
  }

  private func relays(to peer: Peer) -> [Peer] {
    let here = node.nodes.filter { $0 != node.configuration.node }
    let there = peer.region == nil ? [] : nodes(of: peer.region)
    return (there.map { Peer(node: $0, region: peer.region) } + here.map { Peer(node: $0) }).filter { $0 != peer }
  }

  func tick(now: Instant) {
    guard now >= roundAt else { return }
    roundAt = now + .milliseconds(Detours<Peer>.roundMs)
    detours.forget { !knows($0) || relays(to: $0).isEmpty }
    for ping in detours.nextRound(relays: { relays(to: $0) }, number: { numbers.take() }) {
      let request = ping.relay.map { ping.request.wrapped(for: ping.peer, through: $0) } ?? ping.request
      node.requests.sendDirectly(request, to: ping.relay ?? ping.peer)
    }
  }

  let asker: RequestNumbers.Asker? = .detours

  func answered(_ response: Response, by peer: Peer, now: Instant) {
    // The senders of what went into the cut need not wait for their time-outs.
    if let found = detours.answered(response) { node.requests.linkDown(found) }
  }
}

extension Request {
  func wrapped(for peer: OpenRequests.Peer, through relay: OpenRequests.Peer) -> Request {
    RelayedRequest(self, for: peer.node, of: relay.region == nil ? peer.region : nil).wrapped
  }
}

extension Node {
  /// The nodes that answer only through another node. `region` is nil for this region.
  public var nodesBehindCuts: [(node: NodeID, region: String?)] { paths.detours.cutPeers.map { ($0.node, $0.region) } }
}
