import Messages

/// Which other nodes run and have data, as far as this node's links tell.
struct PeerPresence {
  private var linked: [NodeID] = []
  /// By their last handshakes.
  private var empty: [NodeID] = []

  mutating func met(_ peer: NodeID, hasData: Bool) {
    empty.removeAll { $0 == peer }
    if !hasData { empty.append(peer) }
  }

  mutating func linkUp(_ peer: NodeID) {
    if !linked.contains(peer) { linked.append(peer) }
  }

  mutating func linkDown(_ peer: NodeID) { linked.removeAll { $0 == peer } }

  func runsWithData(_ peer: NodeID) -> Bool { linked.contains(peer) && !empty.contains(peer) }
}
