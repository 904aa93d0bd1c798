import Catalog
import Messages
import Testing

@Suite struct LostReplacementTests {
  private func member(_ node: UInt32) -> Member { Member(node: NodeID(node), name: "n\(node)", address: "") }

  /// n1 is dead, and its replacement dies after some moves. A move to either would never end.
  @Test(arguments: 0...3) func noReplicaMovesBackToALeavingNode(moves: Int) throws {
    let nodes = [NodeID(1), NodeID(2), NodeID(3)]
    let map = ShardMap.initial(shards: 3, nodes: nodes, replication: 3)
    var state = try ClusterMembers(first: [1, 2, 3].map(member), metadata: nodes, map: map)
      .changed(by: .replace(NodeID(1), by: member(4)))
    for _ in 0..<moves { state = state.moved() }
    state = try state.changed(by: .replace(NodeID(4), by: member(5)))
    for _ in state.places {
      #expect(state.move?.to == NodeID(5))
      state = state.moved()
    }
    #expect(state.plan == nil && state.members.map(\.name) == ["n2", "n3", "n5"])
    #expect(state.places.allSatisfy { $0.nodes == state.members.map(\.node) })
  }
}
