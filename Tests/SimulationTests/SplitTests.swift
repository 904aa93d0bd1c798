import Catalog
import Environment
import Messages
import Node
import Simulation
import Testing

@Suite struct SplitTests {
  private let region: TestRegion
  private let cluster: SimulatedCluster
  private let clients: CounterClients
  private let parent = ShardID(1)

  init() throws {
    var options = SimulationOptions(seed: 60)
    options.shards = 1
    region = TestRegion(options)
    cluster = region.cluster
    clients = CounterClients(cluster, table: try region.makeTable(), count: 3)
    clients.start()
    cluster.run(for: .milliseconds(200))
  }

  @Test func aShardSplitsTwiceAndItsParentsGo() {
    #expect(cluster.splitAndWait(parent))
    #expect(cluster.splitAndWait(ShardID(3)))
    readEverything()
    #expect(clients.unknown == 0)
    #expect(cluster.shardMap.shards.map(\.id.rawValue) == [2, 4, 5])
    cluster.run(for: .seconds(26))
    #expect(cluster.node(NodeID(1))?.status.map(\.shard.rawValue) == [0, 2, 4, 5])
    region.compareReplicas()
  }

  @Test func childrenAreMadeAgainAfterAPowerCutEverywhere() {
    cluster.split(parent)
    #expect(cluster.run(for: .seconds(10)) { isParentClosed })
    for id in cluster.nodeIDs { cluster.crash(id) }
    for id in cluster.nodeIDs { cluster.start(id) }
    #expect(cluster.splitAndWait(parent))
    readEverything()
  }

  @Test func aNodeThatMissedTwoSplitsCountsForTheMajority() {
    clients.isRunning = false
    cluster.crash(NodeID(3))
    #expect(cluster.splitAndWait(parent))
    #expect(cluster.splitAndWait(ShardID(2)))
    #expect(cluster.run(for: .seconds(40)) { cluster.members?.splits.last?.phase == .retired })
    cluster.crash(NodeID(1))
    cluster.start(NodeID(3))
    readEverything()
    #expect(cluster.run(for: .seconds(10)) { cluster.nodeIDs.flatMap { cluster.node($0)?.ledShards ?? [] }.count == 3 })
  }

  private var isParentClosed: Bool {
    cluster.nodeIDs.contains { cluster.node($0)?.status.contains { $0.shard == parent && $0.range == nil } == true }
  }

  private func readEverything() {
    clients.isRunning = false
    cluster.run(for: .seconds(2))
    var isRead = false
    clients.readAll { isRead = true }
    #expect(cluster.run(for: .seconds(20)) { isRead })
    #expect(clients.acknowledged > 0)
    #expect(clients.violations == [])
  }
}
