package import Messages

/// What a coordinator's settings call it and its nodes.
package struct ProcessNames: Sendable {
  package var coordinator = ""
  package var nodes: [NodeID: String] = [:]
  package var quorumNodes: [NodeID: String] = [:]

  package init() {}

  func name(of node: NodeID, inQuorum: Bool) -> String {
    (inQuorum ? quorumNodes : nodes)[node] ?? "\(node.rawValue)"
  }
}
