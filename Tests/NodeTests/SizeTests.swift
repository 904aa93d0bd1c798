import Catalog
import Environment
import Items
import Journal
import Messages
import Replicas
import Shards
import Testing

@testable import Node

/// What a node says of how much it holds, against what was written.
@Suite struct SizeTests {
  private static let sliceRows = 512
  /// Two slices and a part of one.
  private static let rows = sliceRows * 5 / 2

  private func roomy() -> TestNode {
    let node = TestNode()
    node.configuration.overlayBytesMax = 8 << 20
    node.configuration.storageFlushBytesMin = 8 << 20
    return node
  }

  /// Some at a time: a node refuses what its log has no room for yet.
  private func write(_ node: TestNode, _ writes: [ItemWrite]) {
    for start in stride(from: 0, to: writes.count, by: 100) {
      let asked = writes[start..<min(start + 100, writes.count)].map { node.submit(.write($0)) }
      #expect(node.run { asked.allSatisfy { node.answers[$0]?.isWritten == true } })
    }
  }

  private func size(_ node: TestNode, _ table: TableID) -> TableSize? {
    guard case .sizes(let sizes)? = node.ask(.sizes([table])) else { return nil }
    return sizes.first
  }

  private func bytes(_ names: [String], _ payload: Int) -> UInt64 {
    names.reduce(0) { $0 + UInt64(ItemWrite.item($1, [UInt8](repeating: 0, count: payload)).sizeBytes) }
  }

  private func pass(_ seconds: UInt64, _ node: TestNode) { node.run(ticks: Int(seconds) * 100) }

  @Test func afterAQuietMomentTheyAreExact() throws {
    let node = roomy()
    try node.start()
    node.running.sizes.keeper.rowsMax = Self.sliceRows
    let table = try node.makeTable()
    let names = (0..<Self.rows).map { "k\($0)" }
    write(node, names.map { .put(table, $0, [UInt8](repeating: 0, count: 5)) })
    pass(3, node)
    #expect(size(node, table) == TableSize(rows: UInt64(names.count), bytes: bytes(names, 5)))

    let kept = Array(names.dropFirst(7))
    write(
      node,
      names.prefix(7).map { ItemWrite(key: RowKey(table: table, partition: .text($0), sort: nil), action: .delete) })
    write(node, kept.map { .put(table, $0, [UInt8](repeating: 0, count: 9)) })
    pass(3, node)
    #expect(size(node, table) == TableSize(rows: UInt64(kept.count), bytes: bytes(kept, 9)))
    #expect(size(node, TableID(table.rawValue + 100)) == TableSize())
  }

  /// Nothing of it is stored: data directories of every age will do.
  @Test func aNodeThatStartsAnewCountsAnew() throws {
    let node = roomy()
    try node.start()
    let table = try node.makeTable()
    write(node, ["a", "b", "c"].map { .put(table, $0) })
    pass(2, node)
    node.kill()
    try node.start()
    #expect(node.run { node.isServing })
    pass(2, node)
    #expect(size(node, table) == TableSize(rows: 3, bytes: bytes(["a", "b", "c"], 0)))
  }

  @Test func writesWithoutAPauseDoNotPutACountOffForEver() throws {
    let node = roomy()
    try node.start()
    let table = try node.makeTable()
    for _ in 0..<150 {
      write(node, [.put(table, "same")])
      node.run(ticks: 50)
    }
    #expect(size(node, table)?.rows == 1)
  }

  @Test func writesToAnotherTableHoldUpASmallShardForSecondsOnly() throws {
    let node = roomy()
    try node.start()
    let (table, busy) = (try node.makeTable(), try node.makeTable("busy"))
    pass(2, node)
    write(node, ["a", "b", "c"].map { .put(table, $0) })
    for _ in 0..<20 {
      write(node, [.put(busy, "same")])
      node.run(ticks: 50)
    }
    #expect(size(node, table)?.rows == 3)
  }

  /// Counts of a large node once took half of a core for as long as writes went on.
  @Test(arguments: [1_000, 1_000_000, 100_000_000] as [UInt64], [1, 6, 64])
  func countsTakeASmallShareOfANodeOfAnySize(rows: UInt64, replicas: Int) {
    let took = Span(nanoseconds: rows * 1_500)
    let pauses = CountPauses(took: took, size: TableSize(rows: rows, bytes: rows * 512), replicas: replicas)
    let allCounts = took.nanoseconds * UInt64(replicas)
    #expect(pauses.rest.nanoseconds >= 20 * allCounts)
    #expect(pauses.restOfFollower.nanoseconds >= 100 * allCounts)
    #expect(pauses.patience.nanoseconds >= 100 * allCounts)
    #expect(pauses.patience <= max(.seconds(5), Span(nanoseconds: 110 * allCounts)))
  }

  /// After the longer wait the replica has counted its old rows.
  @Test(arguments: [20, 150]) func aReplicaCountsOnceItHasCaughtUp(ticksAlone: Int) throws {
    let cluster = TestCluster()
    try cluster.start()
    let (table, busy) = (try cluster.makeTable(), try cluster.makeTable("busy"))
    let leader = try #require(cluster.leader(of: ShardID(1)))
    let late = try #require(cluster.nodes.first { $0 !== leader })
    late.kill()
    for number in 0..<20 { #expect(cluster.ask(.write(.put(table, "k\(number)")))?.isWritten == true) }
    cluster.isDelivered = { _, to, _ in to != late.id }
    try late.start()
    _ = cluster.run(ticks: ticksAlone)
    cluster.isDelivered = { _, _, _ in true }
    for _ in 0..<15 {
      #expect(cluster.ask(.write(.put(busy, "same")))?.isWritten == true)
      _ = cluster.run(ticks: 20)
    }
    #expect(size(late, table)?.rows == 20)
  }

  /// Replicas count at different times, some of them while rows still come. A few seconds later all say the same.
  @Test func allReplicasSettleAtTheRightNumber() throws {
    let cluster = TestCluster {
      $0.overlayBytesMax = 8 << 20
      $0.storageFlushBytesMin = 8 << 20
    }
    try cluster.start()
    let table = try cluster.makeTable()
    for node in cluster.nodes { node.running.sizes.keeper.rowsMax = 64 }
    for number in 0..<400 {
      let leader = try #require(cluster.leader(of: ShardID(1)))
      leader.submit(.write(.put(table, "k\(number)")))
      _ = cluster.run(ticks: 1)
    }
    _ = cluster.run(ticks: 500)
    for node in cluster.nodes {
      guard case .sizes(let sizes)? = node.ask(.sizes([table])) else {
        Issue.record("Node \(node.id.rawValue) has counted nothing.")
        continue
      }
      #expect(sizes.map(\.rows) == [400])
      #expect(node.running.overview(now: node.now).replicas.last?.items == 400)
    }
  }

  @Test func childrenShareTheirParentsCountUntilTheyHaveTheirOwn() throws {
    let cluster = TestCluster(nodes: 1)
    try cluster.start()
    let table = try IndexedTable(cluster)
    let node = cluster.nodes[0]
    for number in 0..<21 { table.put("i\(number)", nil) }
    _ = cluster.run(ticks: 300)
    func counts() -> [UInt64] { node.running.replicas.suffix(2).map { $0.shard?.size?.items ?? 0 } }
    node.running.sizes.keeper.rowsMax = 0
    try table.split(ShardID(1))
    #expect(counts() == [11, 10])
    node.running.sizes.keeper.rowsMax = 64
    _ = cluster.run(ticks: 300)
    let shards = (0..<21).map { table.shard(of: table.row("i\($0)")) }
    let lower = UInt64(shards.filter { $0 == ShardID(2) }.count)
    let exact: [UInt64] = [lower, 21 - lower]
    #expect(counts() == exact)
  }

  /// After each burst of writes, all three replicas once read all their rows again.
  @Test func followersWithManyRowsCountLaterThanTheirLeader() throws {
    let cluster = TestCluster {
      $0.overlayBytesMax = 64 << 20
      $0.storageFlushBytesMin = 64 << 20
      $0.journal = JournalConfiguration(segmentBytes: 256 << 10)
      $0.journalBytesMax = 64 << 20
    }
    try cluster.start()
    let table = try cluster.makeTable()
    let leader = try #require(cluster.leader(of: ShardID(1)))
    func put(_ number: Int) {
      #expect(cluster.ask(.write(.put(table, "k\(number)", [UInt8](repeating: 0, count: 20_000))))?.isWritten == true)
    }
    func nodes(thatCount items: UInt64) -> [NodeID] {
      cluster.nodes.filter { $0.running.overview(now: $0.now).replicas.last?.items == items }.map(\.id)
    }
    for number in 0..<800 { put(number) }
    #expect(cluster.run(ticks: 1_000) { nodes(thatCount: 800).count == 3 })
    put(800)
    #expect(cluster.run(ticks: 1_000) { !nodes(thatCount: 801).isEmpty })
    _ = cluster.run(ticks: 20)
    #expect(nodes(thatCount: 801) == [leader.id])
    #expect(cluster.run(ticks: 1_000) { nodes(thatCount: 801).count == 3 })
  }

  /// The leader asks for sums of rows all the time; that changes no items.
  @Test func entriesThatChangeNoItemsAskForNoOtherCount() throws {
    let node = roomy()
    try node.start()
    let table = try node.makeTable()
    write(node, [.put(table, "a")])
    pass(3, node)
    let counted = node.running.replicas.last?.shard?.count?.asOf
    for _ in 0..<5 {
      #expect(node.ask(.checksum) != nil)
      pass(1, node)
    }
    #expect(node.running.replicas.last?.shard?.count?.asOf == counted)
  }
}
