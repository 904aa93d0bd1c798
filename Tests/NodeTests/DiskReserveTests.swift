import Catalog
import Environment
import Items
import Messages
import Raft
import Replicas
import SimulatedDisk
import Store
import Testing

@testable import Node

/// A node stops taking data while its disk still has the room to delete some.
@Suite struct DiskReserveTests {
  private static let diskBytes: UInt64 = 1 << 20
  private static let body = [UInt8](repeating: 3, count: 900)

  /// The disk is smaller than the bounds of overlays and log, so those do not protect it.
  private func limit(_ node: TestNode, to bytes: UInt64 = diskBytes) {
    nonisolated(unsafe) let disk = node.disk
    disk.bytesLimit = bytes
    let free: @Sendable () -> UInt64 = { disk.bytesLimit! - min(disk.bytesUsed, disk.bytesLimit!) }
    node.configuration.overlayBytesMax = 16 << 20
    node.configuration.journalBytesMax = 16 << 20
    node.configuration.sortedFiles.freePagesBytesMin = 64 << 10
    node.configuration.sortedFiles.freeDiskBytes = free
    node.configuration.measureDisk = { FileSystemSpace(sizeBytes: disk.bytesLimit!, freeBytes: free()) }
  }

  private func delete(_ table: TableID, _ number: Int) -> Messages.Operation {
    .write(ItemWrite(key: ItemWrite.put(table, "k\(number)").key, action: .delete))
  }

  /// Deletes wait for flushes, as a client's retries do.
  private func delete(_ numbers: Range<Int>, of table: TableID, on node: TestNode) throws {
    for number in numbers {
      node.tick()
      try #require(node.run { node.ask(delete(table, number))?.isWritten == true })
    }
  }

  /// Writes until the refusal lasts. Returns how many items were written, and the last answer.
  private func fill(_ table: TableID, ask: (Messages.Operation) -> Answer?, wait: (Int) -> Void) -> (Int, Answer?) {
    var written = 0
    var refusals: [Answer?] = []
    while written < 2_000, refusals.count < 10 {
      let answer = ask(.write(.put(table, "k\(written)", Self.body)))
      refusals = answer?.isWritten == true ? [] : refusals + [answer]
      if refusals.isEmpty { written += 1 }
      wait(refusals.isEmpty ? 1 : 10)
    }
    return (written, refusals.last ?? nil)
  }

  private func filledNode() throws -> (node: TestNode, kept: TableID, large: TableID, items: Int) {
    let node = TestNode()
    limit(node)
    try node.start()
    let kept = try node.makeTable("kept")
    guard case .table(let large) = try node.command(.makeTable("large", unique: 8)) else {
      throw TestFailure("No table was made.")
    }
    try #require(node.run { node.status(of: "large") == .active })
    #expect(node.ask(.write(try .count(kept, "counter")))?.isWritten == true)
    let (items, answer) = fill(large.id, ask: { node.ask($0) }, wait: { node.run(ticks: $0) })
    #expect(answer == .refused(.diskFull(of: ["node 1"])) && node.running.isDiskFull)
    #expect(items > 400)
    #expect(node.disk.bytesUsed <= Self.diskBytes / 5 * 4)
    return (node, kept, large.id, items)
  }

  @Test func aFullNodeStartsAndGetsTheSpaceOfADeletedTableBack() throws {
    let (node, kept, _, _) = try filledNode()
    for seed in UInt64(2)...5 {
      node.kill()
      try node.start(seed: seed)
      try #require(node.run { node.isServing })
    }
    _ = try node.command(.deleteTable(name: "large"))
    #expect(node.run { node.disk.bytesUsed < Self.diskBytes / 4 && !node.running.isDiskFull })
    #expect(node.ask(.write(try .count(kept, "counter")))?.isWritten == true)
    #expect(node.ask(.read(kept, "counter"))?.counter == 2)
  }

  /// The file cannot shrink, because the disk has no room for a copy of the rest.
  @Test func newItemsTakeThePagesOfDeletedOnes() throws {
    let (node, _, large, items) = try filledNode()
    try delete(0..<items / 3, of: large, on: node)
    #expect(node.run { !node.running.isDiskFull })
    let (written, answer) = fill(large, ask: { node.ask($0) }, wait: { node.run(ticks: $0) })
    #expect(written >= items / 4 && answer == .refused(.diskFull(of: ["node 1"])))
  }

  @Test func aFullNodeIsCompactedOnceMostItemsAreDeleted() throws {
    let (node, _, large, items) = try filledNode()
    try delete(20..<items, of: large, on: node)
    node.running.compact(id: "a", through: Dictionary(uniqueKeysWithValues: node.running.commits), now: node.now)
    #expect(node.run(ticks: 2_000) { node.running.compactionProgress?.phase == .done })
    #expect(node.disk.bytesUsed < Self.diskBytes / 3)
  }

  @Test func theLastOfTheReserveIsLeftToDeletesOfTables() throws {
    let (node, kept, large, _) = try filledNode()
    node.disk.bytesLimit = node.disk.bytesUsed + (40 << 10)
    node.run(ticks: 10)
    #expect(node.ask(delete(large, 0)) == .refused(.diskFull(of: ["node 1"])))
    node.disk.bytesLimit = 2 * Self.diskBytes
    node.run(ticks: 10)
    #expect(node.ask(.write(.put(kept, "late")))?.isWritten == true)
  }

  // MARK: Groups

  /// The first nodes have small disks.
  private func cluster(smallDisks: Int) throws -> (TestCluster, TableID) {
    let cluster = TestCluster()
    for (place, node) in cluster.nodes.enumerated() {
      limit(node, to: place < smallDisks ? Self.diskBytes / 2 : 64 * Self.diskBytes)
      node.onFrame = { [unowned cluster, id = node.id] to, bytes in
        if Pulse.isOne(bytes) { cluster[to].node?.receivedConsensus(bytes, from: id, now: cluster[to].now) }
      }
    }
    try cluster.start()
    return (cluster, try cluster.makeTable())
  }

  /// The node with room must not lead the others into their reserves.
  @Test func writesStopWhenAMajorityHasReachedItsReserve() throws {
    let (cluster, table) = try cluster(smallDisks: 2)
    let (_, answer) = fill(table, ask: { cluster.ask($0) }, wait: { _ = cluster.run(ticks: $0) })
    #expect(answer == .refused(.diskFull(of: ["node 1", "node 2"])))
    #expect(cluster.ask(delete(table, 0))?.isWritten == true)
    _ = cluster.ask(.catalogCommand(CatalogCommand.deleteTable(name: "patients").encode()), shard: .metadata)
    #expect(cluster.run { cluster.nodes.allSatisfy { !$0.running.isDiskFull } })
  }

  @Test func theOthersServeWhileOneNodeIsAtItsReserve() throws {
    let (cluster, table) = try cluster(smallDisks: 0)
    let full = try #require(cluster.leader(of: ShardID(1)))
    full.disk.bytesLimit = full.disk.bytesUsed / 8 * 9
    #expect(cluster.run { full.running.space.isReserveReached && !full.running.leadsAnything })
    #expect(cluster.ask(.write(.put(table, "next")))?.isWritten == true)
  }

  @Test func aPulseOfAnEarlierReleaseClaimsNoFullDisk() throws {
    let pulse = Pulse(number: 1, sentAt: .zero, gaps: 0, report: FitnessReport(isAtReserve: true))
    #expect(try Pulse(pulse.encode()) == pulse)
    #expect(try Pulse(Array(pulse.encode().dropLast())).report == FitnessReport())
  }
}
