import Catalog
import Environment
import Messages
import Node
import SimulatedDisk
import Testing

@Suite struct DeadNodeTests {
  /// Four nodes, of which the third has just died.
  private func cluster() throws -> TestCluster {
    let cluster = TestCluster(nodes: 4) { $0.repairAfter = .seconds(3) }
    for node in cluster.nodes { node.wallTimeMs = 1_800_000_000_000 }
    try cluster.start()
    try #require(cluster.run { cluster[NodeID(1)].running.catalog?.shardMap != nil })
    _ = cluster.run(ticks: 100)
    cluster[NodeID(3)].kill()
    return cluster
  }

  private func isRepaired(_ cluster: TestCluster) -> Bool {
    cluster.run(ticks: 1_500) { cluster[NodeID(1)].running.members?.groups(on: NodeID(3)) == [] }
  }

  /// A salvage is refused while every group seems to have a majority.
  @Test func copiesThatWereRebuiltElsewhereMakeNoMajority() throws {
    let cluster = try cluster()
    try #require(isRepaired(cluster))
    func haveMajority(_ numbers: UInt32...) throws -> Bool {
      let nodes = numbers.map { cluster[NodeID($0)] }
      return try SurvivorCensus(nodes.map { NodeDirectory(name: "n", $0.configuration, on: $0.disk) }).hasEveryMajority
    }
    #expect(try haveMajority(1, 4) == true)
    #expect(try haveMajority(1, 3) == false)
  }
}
