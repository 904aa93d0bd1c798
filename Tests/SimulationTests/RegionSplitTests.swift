import Catalog
import Coordinator
import Environment
import Messages
import Node
import Testing

@testable import Simulation

/// Shards split while their changes wait for another region.
@Suite struct RegionSplitTests {
  private let keys = (0..<16).map { "k\($0)" }
  private let test = TestWorld(seed: 60, regions: 2)

  init() throws {
    try test.make()
    try test.put(keys, 1, in: test.here)
  }

  private func replicate() throws {
    try test.change(isReplicated: true)
    #expect(test.isDone(within: .seconds(20)) { test.isReplicated() == true })
  }

  private func split(_ shards: UInt32..., in region: SimulatedCluster) {
    for shard in shards.map({ ShardID($0) }) {
      region.split(shard)
      #expect(test.isDone(within: .seconds(20)) { region.shardMap.split(of: shard)?.phase == .released })
    }
  }

  private func node(_ region: SimulatedCluster) throws -> Node { try #require(region.node(NodeID(1))) }

  private func pause(_ isPaused: Bool, in region: SimulatedCluster) throws {
    try node(region).pauseReplication(isPaused ? ["r1", "r2"].map { ReplicationPause(table: nil, region: $0) } : [])
  }

  @Test func changesArriveAfterBothEndsSplitDuringACut() throws {
    try replicate()
    test.world.cut(from: 0, to: 1)
    try test.put(keys, 2, in: test.here)
    split(1, 3, in: test.here)
    split(1, 2, in: test.there)
    try test.put(Array(keys[..<8]), 3, in: test.here)
    #expect(try node(test.here).regionLags.map(\.changes) == [24])
    test.world.heal()
    #expect(test.isDone(within: .seconds(15)) { test.holds(Array(keys[..<8]), 3, in: test.there) })
    #expect(test.isDone(within: .seconds(5)) { test.holds(Array(keys[8...]), 2, in: test.there) })
    #expect(test.world.lineage.fault == nil)
  }

  @Test func tombstonesStayWhileAParentHasOlderPuts() throws {
    try replicate()
    try pause(true, in: test.here)
    try test.put(keys, 2, in: test.here)
    split(1, 2, in: test.here)
    let (table, there) = (try #require(test.table(in: test.there)), try node(test.there))
    for name in keys { _ = test.call(test.there, .write(ItemWrite(key: key(table.id, name), action: .delete))) }
    test.world.run(for: .seconds(8))
    #expect(there.tracesForgotten == 0)
    try pause(false, in: test.here)
    #expect(test.isDone(within: .seconds(20)) { there.tracesForgotten == 16 })
    #expect(test.holds(keys, 0, in: test.here) && test.holds(keys, 0, in: test.there))
  }

  @Test func childrenFinishTheCopyForANewReplica() throws {
    try pause(true, in: test.here)
    try test.change(isReplicated: true)
    split(1, 2, in: test.here)
    #expect(!test.isDone(within: .seconds(1)) { test.isReplicated() == true })
    try pause(false, in: test.here)
    #expect(test.isDone(within: .seconds(20)) { test.isReplicated() == true })
    #expect(test.holds(keys, 1, in: test.there))
  }

  @Test func aTableLeavesOnlyAfterItsClosedShardsHaveSent() throws {
    try replicate()
    try pause(true, in: test.there)
    try test.put(keys, 2, in: test.there)
    split(1, 2, in: test.there)
    try test.change(isReplicated: false)
    #expect(!test.isDone(within: .seconds(2)) { test.table(in: test.there) == nil })
    try pause(false, in: test.there)
    #expect(test.isDone(within: .seconds(20)) { test.table(in: test.there) == nil })
    #expect(test.holds(keys, 2, in: test.here))
  }
}
