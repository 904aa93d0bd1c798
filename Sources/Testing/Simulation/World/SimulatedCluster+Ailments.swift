import Catalog
import Messages
import Node

extension SimulatedCluster {
  /// Which replicas are not whole, and why.
  func ailments(without gone: [NodeID]) -> [String] {
    let place = place.map { " in \($0.name)" } ?? ""
    var words: [String] = []
    if options.hasZones, !areZonesSpread { words.append("replicas\(place) are not spread over zones") }
    for id in nodeIDs where !gone.contains(id) {
      guard let node = node(id) else {
        words.append("\(Process.node(id))\(place) is down")
        continue
      }
      if node.members?.plan != nil || node.members?.move != nil {
        words.append("replicas still move, as \(Process.node(id))\(place) knows")
      }
      for split in node.members?.splitsUnderWay ?? [] {
        words.append(
          "the split of shard \(split.parent.rawValue) is \(split.phase), as \(Process.node(id))\(place) knows")
      }
      for status in node.status where !status.isHealthy || status.isLearner || status.leader == nil {
        words.append(
          "shard \(status.shard.rawValue) at \(Process.node(id))\(place): "
            + (status.reason ?? "no voter with a leader"))
      }
      // The replaced member still counts, so the group would not survive another loss.
      for status in node.status where status.isInJointConsensus {
        words.append("shard \(status.shard.rawValue) at \(Process.node(id))\(place) still changes its members")
      }
    }
    return words
  }
}
