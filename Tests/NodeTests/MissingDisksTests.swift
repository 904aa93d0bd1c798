import Catalog
import Environment
import Messages
import Raft
import Replicas
import SimulatedDisk
import Testing

@testable import Node

/// Nodes start without their disks. One that joins anew has its directory refused later, so it must wait while that directory
/// is needed. The nodes that could tell it so may share no group with it.
struct MissingDisksTests {
  private let shard: ShardID = ShardID(1)

  /// As the handshakes of links do it.
  private func shakeHands(_ cluster: TestCluster, starts: [NodeID: UInt64] = [:]) {
    for node in cluster.nodes {
      for other in cluster.nodes where other !== node {
        guard let peer: Node = other.node else {
          node.node?.linkDown(other.id)
          continue
        }
        #expect(node.node?.admit(other.id, incarnation: peer.incarnation, start: starts[other.id] ?? 1) == nil)
        node.node?.linkUp(other.id, now: node.now)
      }
    }
  }

  /// Returns the nodes of the shard.
  private func found(_ cluster: TestCluster) throws -> [TestNode] {
    try cluster.start()
    _ = try cluster.makeTable(awaitedBy: [])
    shakeHands(cluster)
    return cluster.nodes.filter { $0.replicaID(GroupID(1)) != nil }
  }

  @Test(arguments: [(1, 0), (3, 0), (3, 1)])
  func nodesWaitWhileTheirGroupHasNoMajority(replication: Int, down: Int) throws {
    let cluster: TestCluster = TestCluster(nodes: 6) { $0.replication = replication }
    let holders: [TestNode] = try found(cluster)
    try #require(holders.count == replication)
    for node in holders { node.kill() }
    let disks: [SimulatedDisk] = holders.map { $0.disk.copy() }
    let empty: ArraySlice<TestNode> = holders.dropFirst(down)
    for node in empty {
      node.replaceDisk()
      try node.start()
    }
    shakeHands(cluster, starts: Dictionary(uniqueKeysWithValues: holders.map { ($0.id, 2) }))
    #expect(!cluster.run(ticks: 400) { empty.contains { $0.running.incarnation > 0 } })
    for node in empty {
      #expect(node.running.status.allSatisfy { $0.reason?.contains("put their data directories back") == true })
    }
    for (node, disk) in zip(holders, disks) {
      node.replaceDisk(by: disk)
      try node.start(seed: 7)
    }
    shakeHands(cluster, starts: Dictionary(uniqueKeysWithValues: holders.map { ($0.id, 3) }))
    #expect(cluster.run { cluster.leader(of: shard) != nil })
  }

  @Test func aNodeThatIsBeingFilledKeepsAnEmptyOneWaiting() throws {
    let cluster: TestCluster = TestCluster()
    let nodes: [TestNode] = try found(cluster)
    cluster.isDelivered = { from, to, _ in from != nodes[2].id && to != nodes[2].id }
    nodes[2].kill()
    nodes[2].replaceDisk()
    try nodes[2].start()
    #expect(cluster.run { nodes[2].running.incarnation > 0 })
    shakeHands(cluster, starts: [nodes[2].id: 2])
    for node in nodes.prefix(2) { node.kill() }
    nodes[1].replaceDisk()
    try nodes[1].start()
    shakeHands(cluster, starts: [nodes[1].id: 2, nodes[2].id: 2])
    #expect(!cluster.run(ticks: 1_500) { nodes[1].running.incarnation > 0 })
  }

  @Test func aNodeThatHasJoinedAnewAndKnowsALeaderLetsANewOneJoin() throws {
    let cluster: TestCluster = TestCluster()
    let wiped: TestNode = try #require(try found(cluster).last)
    wiped.kill()
    wiped.replaceDisk()
    try wiped.start()
    shakeHands(cluster)
    #expect(cluster.run { wiped.running.replica(.metadata)?.leader != nil })
    #expect(wiped.running.identity.answer(to: NodeID(4)) == .member(hasTerm: true, seenIncarnation: 0))
  }

  @Test func oneEmptyNodeJoinsAnew() throws {
    let cluster: TestCluster = TestCluster(nodes: 6)
    let wiped: TestNode = try #require(try found(cluster).last)
    wiped.kill()
    wiped.replaceDisk()
    try wiped.start()
    shakeHands(cluster)
    #expect(cluster.run { wiped.replicaID(GroupID(1)) != nil })
  }
}
