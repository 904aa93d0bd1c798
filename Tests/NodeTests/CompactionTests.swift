import Environment
import Items
import Messages
import Raft
import Replicas
import SimulatedDisk
import Store
import Testing

@testable import Node

extension TestNode {
  fileprivate var phase: CompactionProgress.Phase? { running.compactionProgress?.phase }

  fileprivate func compact(through commits: [(group: GroupID, index: LogIndex)] = []) {
    running.compact(id: "a", through: Dictionary(uniqueKeysWithValues: commits.map { ($0, $1) }), now: now)
  }

  fileprivate func holds(_ text: [UInt8]) -> Bool {
    disk.paths.contains { disk.content($0)?.firstRange(of: text) != nil }
  }
}

@Suite struct CompactionTests {
  private let text = Array("a deleted patient".utf8)

  /// The log no longer has what the store holds, so its files may be the last copy.
  @Test func aStoreWithoutItsFileCurrentIsKept() throws {
    let node = TestNode()
    try node.start()
    let table = try node.makeTable()
    #expect(node.ask(.write(.put(table, "k", text)))?.isWritten == true)
    node.compact()
    for _ in 0..<50 where node.phase != .done { node.run(ticks: 20) }
    node.kill()
    try node.disk.remove("/data/shard-1/CURRENT")
    try node.start()
    #expect(node.running.damage.map(\.shard) == [ShardID(1)] && node.holds(text))
  }

  @Test func aLaggingFollowerCompactsOnlyAfterTheDeletes() throws {
    let cluster = TestCluster()
    try cluster.start()
    let table = try cluster.makeTable()
    // Enough for segments that are used again.
    for _ in 0..<150 { _ = cluster.ask(.write(.put(table, "k", Array(repeatElement(text, count: 60).joined())))) }
    let leader = try #require(cluster.leader(of: ShardID(1)))
    let late = try #require(cluster.nodes.first { $0 !== leader })
    cluster.isDelivered = { _, to, part in to != late.id || !part.message.carriesEntries }
    #expect(cluster.ask(.write(.put(table, "k")))?.isWritten == true)
    for node in cluster.nodes { node.compact(through: leader.running.commits) }
    _ = cluster.run(ticks: 100)
    #expect(late.phase == .stores && late.holds(text))
    cluster.isDelivered = { _, _, _ in true }
    #expect(cluster.run(ticks: 1_500) { cluster.nodes.allSatisfy { $0.phase == .done } })
    var random = SeededRandom(seed: 1)
    for node in cluster.nodes { node.crash(&random) }
    #expect(!cluster.nodes.contains { $0.holds(text) })
    try cluster.start()
    #expect(cluster.run { cluster.leader(of: ShardID(1)) != nil })
    #expect(cluster.ask(.read(table, "k")) == .item(ItemWrite.item("k", [])))
    #expect(cluster.nodes.allSatisfy { $0.running.replicasLost == 0 })
  }

  @Test func aReturnedItemGoesOnceNoRetryMayAskForIt() throws {
    let node = TestNode()
    try node.start()
    let table = try node.makeTable()
    _ = node.ask(.write(.put(table, "k", text)))
    var write = ItemWrite.put(table, "k")
    write.returns = .old
    let stamp = OperationStamp(origin: 1, sequence: 1, answeredBelow: 0, issuedAtMs: 1_000)
    let answer = node.ask(write, stamp)
    node.compact()
    node.run(ticks: 200)
    #expect(node.phase == .stores && node.ask(write, stamp) == answer)
    node.tick(after: .seconds(30))
    #expect(node.run { node.phase == .done } && !node.holds(text))
    #expect(node.ask(write, stamp)?.isWritten == false)
  }

  @Test func aFullDiskFailsItAndWritesGoOn() throws {
    let node = TestNode()
    node.configuration.sortedFiles.freeDiskBytes = { 0 }
    try node.start()
    let table = try node.makeTable()
    node.compact()
    #expect(node.run { node.phase == .failed })
    #expect(node.running.compactionProgress?.reason?.hasSuffix("1 MiB of free disk space") == true)
    #expect(node.ask(.write(.put(table, "k")))?.isWritten == true)
  }
}

@Suite struct CacheBudgetTests {
  @Test func cachesStayWithinTheBudgetAndTheLargeShardGetsMost() throws {
    let node = TestNode(TestNode.configuration(shards: 8))
    node.configuration.cacheBytesMax = 600 << 10
    node.configuration.overlayBytesMax = 8 << 20
    try node.start()
    let table = try node.makeTable()
    for number in 0..<2_000 { _ = node.ask(.write(.put(table, "k\(number)", [UInt8](repeating: 1, count: 1_500)))) }
    node.run(ticks: 300)
    let replicas = node.running.replicas
    let total = replicas.reduce(0) { $0 + $1.store.cacheBytes + $1.raft.configuration.entryCacheBytesMax }
    #expect(((590 << 10)...(600 << 10)).contains(total))
    #expect(replicas[1].store.cacheBytes > 4 * replicas[2].store.cacheBytes)
  }
}
