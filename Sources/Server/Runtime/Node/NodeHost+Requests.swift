import Messages
import Node
import Transport

/// What the node asks of others. It hears of every request that no answer can come to: it would wait for a time-out else,
/// and ask a dead leader again and again.
extension NodeHost {
  func ask(_ requests: [Request], of peer: NodeID) {
    guard let link = links[.operations]?[peer]?.link, link.isUp else {
      return node.notSent(requests.map(\.id), to: peer)
    }
    for frame in OperationFrame.encode(requests) { send(frame, on: link) }
  }

  func ask(_ requests: [Request], of peer: RegionalNode) {
    guard let link = regionalDialers[peer]?.link, link.isUp else {
      return node.notSent(requests.map(\.id), to: peer.node, of: peer.region)
    }
    for frame in OperationFrame.encode(requests) { send(frame, on: link) }
  }

  var namesBehindCuts: [String] {
    node.nodesBehindCuts.compactMap { (id, region) -> String? in
      guard let region else { return peers.first { $0.value == id }?.key }
      return regional.first { $0.value == RegionalNode(region: region, node: id) }?.key
    }
  }

  /// A connection on which this node asked has ended.
  func answersEnd(on link: Link) {
    if let other = regional[link.peer.process] {
      node.linkDown(other.node, of: other.region)
    } else if let peer = peers[link.peer.process] {
      node.linkDown(peer)
    }
  }
}
