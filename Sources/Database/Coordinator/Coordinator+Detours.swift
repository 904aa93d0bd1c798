import Catalog
import Environment
public import Messages

/// Which nodes the coordinator reaches, and on which link (``Detours``).
extension Coordinator {
  /// A node answers a reading of the clock every second.
  private static let silenceMax = Span.milliseconds(1_500)

  /// The nodes that answer only through another node.
  public var nodesBehindCuts: [NodeID] { detours.cutPeers }

  func reachesDirectly(_ node: NodeID) -> Bool {
    link(to: node).map { links[$0].isUp } == true && !detours.isSilent(node)
  }

  /// The link to the node, if requests take it and the node speaks this release's protocol.
  func directLinkOfThisRelease(to node: NodeID) -> Int? {
    guard let position = link(to: node), detours.relay(for: node) == nil else { return nil }
    return links[position].isUp && !links[position].isOfEarlierRelease ? position : nil
  }

  func reaches(_ node: NodeID) -> Bool { reachesDirectly(node) || detours.relay(for: node) != nil }

  func pingDoubtedNodes(now: Instant) {
    for link in links where !link.isUp || now.since(link.heardAt) > Self.silenceMax { detours.doubt(link.node) }
    if let members = catalog.members { detours.forget { members.member($0) == nil } }
    let relays = links.filter { canRelay($0) }.map(\.node)
    for ping in detours.nextRound(relays: { _ in relays }, number: { takeRequestNumber() }) {
      transmit(ping.request, to: ping.peer, through: ping.relay)
    }
  }

  private func canRelay(_ link: NodeLink) -> Bool {
    #if GANTRY_PLANTS
      if Plants.planted == .noDetour { return false }
    #endif
    return link.isUp
  }

  func transmit(_ request: Request, to node: NodeID, through relay: NodeID?) {
    guard let position = link(to: relay ?? node) else { fatalError("A request goes to a configured node.") }
    guard links[position].isUp else { return }
    guard relay != nil else { return links[position].outbound.append(request) }
    links[position].outbound.append(RelayedRequest(request, for: node, mayTakeDetour: true).wrapped)
  }
}
