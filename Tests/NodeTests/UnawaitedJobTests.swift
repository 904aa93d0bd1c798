import Environment
import Messages
import Node
import Replicas
import Testing

/// A node may hear late of a sync only while no commit, answer or further write waits for it.
@Suite struct UnawaitedJobTests {
  private func cluster(nodes: UInt32) throws -> (cluster: TestCluster, leader: TestNode, table: TableID) {
    let cluster = TestCluster(nodes: nodes)
    try cluster.start()
    let table = try cluster.makeTable()
    _ = cluster.run(ticks: 5)
    cluster.settle()
    return (cluster, try #require(cluster.leader(of: ShardID(1))), table)
  }

  private func sync(of node: TestNode) throws -> UInt64 { try #require(node.jobs.first { $0.lane == .journal }).id }

  @Test func aLeadersSyncIsAwaitedOnceAFollowerHasAnswered() throws {
    let (cluster, leader, table) = try cluster(nodes: 3)
    leader.heldLane = .journal
    let request = leader.submit(.write(.put(table, "a")))
    #expect(try leader.unawaitedJob == sync(of: leader))
    cluster.isDelivered = { [silent = cluster.nodes.first { $0 !== leader }?.id] from, _, _ in from != silent }
    cluster.settle()
    #expect(leader.unawaitedJob == nil && leader.answers[request] == nil)
    leader.runJob(.journal)
    #expect(leader.answers[request]?.isWritten == true)
  }

  @Test func itsEndAloneChangesNothing() throws {
    let (_, leader, table) = try cluster(nodes: 3)
    let request = leader.submit(.write(.put(table, "a")))
    leader.consensus = []
    leader.runJob(.journal)
    #expect(leader.answers[request] == nil && leader.consensus.isEmpty && leader.unawaitedJob == nil)
  }

  @Test func aFurtherWriteAwaitsIt() throws {
    let (_, leader, table) = try cluster(nodes: 3)
    for name in ["a", "b"] { leader.submit(.write(.put(table, name))) }
    #expect(leader.unawaitedJob == nil)
  }

  @Test func aFollowerAwaitsEverySync() throws {
    let (cluster, leader, table) = try cluster(nodes: 3)
    let followers = cluster.nodes.filter { $0 !== leader }
    for follower in followers { follower.heldLane = .journal }
    leader.submit(.write(.put(table, "a")))
    cluster.settle()
    for follower in followers {
      #expect(follower.jobs.contains { $0.lane == .journal } && follower.unawaitedJob == nil)
    }
  }

  @Test func soDoesTheOnlyMember() throws {
    let (_, leader, table) = try cluster(nodes: 1)
    leader.submit(.write(.put(table, "a")))
    #expect(leader.jobs.contains { $0.lane == .journal } && leader.unawaitedJob == nil)
  }
}
