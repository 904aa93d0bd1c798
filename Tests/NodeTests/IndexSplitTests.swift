import Catalog
import Environment
import Messages
import Raft
import Replicas
import Shards
import Testing

@testable import Node

/// The only shard splits, so it is both the source and the destination of index changes.
@Suite struct IndexSplitTests {
  private let cluster = TestCluster {
    $0.indexDelay = .seconds(2)
    $0.splitting.retirementDelay = .zero
  }
  private let table: IndexedTable

  init() throws {
    try cluster.start()
    table = try IndexedTable(cluster)
    for number in 0..<16 { table.put("i\(number)", "g\(number)") }
  }

  @Test func childrenWaitForAParentWithoutALeader() throws {
    try table.change(indexes: ["all", "keys"])
    try table.split(ShardID(1))
    cluster.isDelivered = { $2.group.shard != ShardID(1) }
    for number in 0..<8 { #expect(table.delete("i\(number)")?.isWritten == true) }
    #expect(!cluster.run(ticks: 300) { table.isActive("keys") })
    cluster.isDelivered = { _, _, _ in true }
    #expect(cluster.run(ticks: 1_000) { table.isActive("keys") && table.map.closedShards.isEmpty })
    #expect(try table.settle("all") + table.settle("keys") == [])
    #expect(try table.rows(table.layout("all").id).count == 8)
  }

  @Test func movesBetweenChildrenGetDeleteLanesThatOutliveARestart() throws {
    try table.split(ShardID(1))
    for number in 0..<16 { table.put("i\(number)", "h\(number)") }
    _ = cluster.run(ticks: 500)
    var random = SeededRandom(seed: 1)
    for node in cluster.nodes { node.crash(&random) }
    try cluster.start()
    for number in 0..<16 { table.put("i\(number)", "g\(number)") }
    _ = cluster.run(ticks: 200)
    #expect(try table.settle("all") == [])
    #expect(cluster.nodes[0].running.replicas.compactMap { $0.shard?.deleteLanes.starts.count }.suffix(2) == [2, 2])
  }
}
