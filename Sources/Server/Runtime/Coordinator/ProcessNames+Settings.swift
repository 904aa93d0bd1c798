import DataAPI
import Messages
import Settings

extension ProcessNames {
  init(_ settings: CoordinatorSettings) {
    self.init()
    coordinator = settings.name
    for node in settings.nodes { nodes[NodeID(node.node)] = node.name }
    for node in settings.quorum?.nodes ?? [] { quorumNodes[NodeID(node.node)] = node.name }
  }
}
