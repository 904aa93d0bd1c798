import Catalog
import Environment
import Messages
import Testing

@testable import Node

@Suite struct FileBudgetTests {
  private func refusal(of request: MemberRequest, _ cluster: TestCluster) -> String? {
    _ = cluster.run { cluster.leader(of: .metadata)?.node?.catalog?.shardMap != nil }
    let answer = cluster.ask(.changeMembers(request.encode()), shard: .metadata)
    guard case .refused(.failed(let text))? = answer else { return nil }
    return text
  }

  @Test func aTotalThatDoesNotFitIsRefusedBeforeItsFirstSplit() throws {
    let cluster = TestCluster(shards: 4) { $0.openFilesMax = 256 }
    try cluster.start()
    let text = try #require(refusal(of: .splitWithin(ShardID(1), shardsMax: 64), cluster))
    #expect(text.contains("1064 open files for 125 replicas") && text.contains("is 256") && text.contains("ulimit"))
    #expect(cluster.nodes.allSatisfy { $0.running.members == nil })
    #expect(refusal(of: .splitWithin(ShardID(1), shardsMax: 8), cluster) == nil)
    #expect(cluster.run { cluster.nodes[0].running.members?.plannedShards == 5 })
  }

  @Test func moreReplicasAndADrainMustFit() throws {
    let cluster = TestCluster(shards: 8) {
      $0.replication = 1
      $0.openFilesMax = 96
    }
    try cluster.start()
    #expect(refusal(of: .replicate(3), cluster)?.contains("for 9 replicas") == true)
    #expect(refusal(of: .drain(NodeID(3)), cluster)?.contains("for 5 replicas") == true)
  }

  @Test func automaticSplitsGoAsFarAsTheyFit() throws {
    let node = TestNode()
    node.configuration.openFilesMax = 100
    node.configuration.automaticSplits = SplitPolicy(bytes: 1, requestsPerSecond: 0, duration: .zero, shardsMax: 256)
    try node.start()
    let table = try node.makeTable()
    for number in 0..<8 { _ = node.ask(.write(.put(table, "i\(number)", [UInt8](repeating: 1, count: 2_000)))) }
    #expect(node.run(ticks: 2_000) { node.notices.contains { $0.text.contains("cannot split: a node would need") } })
    #expect(node.running.members?.plannedShards == 2)
  }

  @Test func aNewNodeRefusesShardsThatDoNotFitButStoredOnesOpen() throws {
    let node = TestNode(TestNode.configuration(shards: 8))
    node.configuration.openFilesMax = 100
    let failure = #expect(throws: NodeFailure.self) { try node.start() }
    #expect(failure?.description.contains("136 open files for 9 replicas") == true)
    node.configuration.openFilesMax = 136
    try node.start()
    _ = try node.makeTable()
    node.kill()
    node.configuration.openFilesMax = 100
    try node.start()
    #expect(node.running.replicas.count == 9)
  }
}
