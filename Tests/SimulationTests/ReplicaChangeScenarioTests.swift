import Catalog
import Coordinator
import Environment
import Messages
import Node
import Testing

@testable import Simulation

/// Replicas are added and removed in several regions at once, while regions are cut apart or lose all their data.
@Suite struct ReplicaChangeScenarioTests {
  @Test func aLostReplicaIsNotMadeAgainWhenAnotherIsAdded() throws {
    let regions = try ChangingRegions(seed: 1, count: 3, replicas: [1])
    regions.wipe(1)
    #expect(regions.add(2, from: 0))
    try regions.settle()
    #expect(regions.holders == [0, 2] && regions.listed(by: 0) == [2])
  }

  @Test func aReplicaThatIsDeletedDuringACutStaysDeleted() throws {
    let regions = try ChangingRegions(seed: 2, count: 3, replicas: [1])
    regions.cut(0, 1)
    regions.cut(1, 2)
    #expect(regions.add(2, from: 0) && regions.deleteTable(in: 1))
    regions.run(for: .seconds(1))
    regions.test.world.lift(from: 0, to: 1)
    regions.test.world.lift(from: 1, to: 0)
    regions.run(for: .seconds(3))
    try regions.settle()
    #expect(regions.holders == [0, 2] && regions.listed(by: 0) == [2])
  }

  @Test func aReplicaFailsIfItsRegionLosesItsDataWhileItIsFilled() throws {
    let regions = try ChangingRegions(seed: 3, count: 3, replicas: [1])
    regions.cut(1, 2)
    #expect(regions.add(2, from: 0))
    regions.run(for: .seconds(3))
    regions.wipe(2)
    try regions.settle()
    #expect(regions.holders == [0, 1] && regions.table(in: 0)?.replicas.last?.status == .failed)
  }

  @Test func aNewReplicaGetsTheItemsOfARegionThatLeavesWithoutKnowingIt() throws {
    let regions = try ChangingRegions(seed: 5, count: 3, replicas: [1])
    regions.write(in: 1)
    regions.run(for: .seconds(1))
    regions.cut(0, 1)
    regions.write(in: 1)
    #expect(regions.deleteTable(in: 1) && regions.add(2, from: 0))
    regions.run(for: .seconds(2))
    try regions.settle()
    #expect(regions.holders == [0, 2] && regions.held(by: 2).count == 6)
  }

  @Test func aDeletedReplicaKeepsItsWritesForARegionThatRunsWithoutItsDisks() throws {
    let regions = try ChangingRegions(seed: 9, count: 2, replicas: [1])
    let home = regions.test.here
    let disk = home.disk(NodeID(1))
    home.wipe(NodeID(1))
    home.start(NodeID(1))
    regions.write(in: 1)
    #expect(regions.deleteTable(in: 1))
    regions.run(for: .seconds(5))
    #expect(regions.holders == [1])
    home.kill(NodeID(1))
    home.machine(NodeID(1)).disk = disk
    home.start(NodeID(1))
    try regions.settle()
    #expect(regions.holders == [0] && regions.held(by: 0).count == 5)
  }

  @Test func twoNewReplicasDoNotWaitForEachOther() throws {
    let regions = try ChangingRegions(seed: 6, count: 3, replicas: [])
    regions.cut(0, 1)
    #expect(regions.add(1, from: 0))
    regions.run(for: .seconds(1))
    #expect(regions.add(2, from: 0))
    regions.run(for: .seconds(2))
    try regions.settle()
    #expect(regions.holders == [0, 1, 2])
  }

  @Test func aNewReplicaWhoseOnlySourceIsLostDoesNotServeAndCanBeDeleted() throws {
    let regions = try ChangingRegions(seed: 7, count: 2, replicas: [])
    #expect(regions.add(1, from: 0))
    regions.test.world.run(for: .seconds(5)) { regions.table(in: 1) != nil }
    regions.wipe(0)
    regions.run(for: .seconds(5))
    #expect(regions.table(in: 1)?.offered.status == .creating)
    _ = regions.test.call(regions.test.there, .deleteTable(name: TestWorld.table))
    #expect(regions.test.isDone(within: .seconds(10)) { regions.holders.isEmpty })
  }

  @Test func aSettingOutlivesTheRegionThatChangedIt() throws {
    let regions = try ChangingRegions(seed: 9, count: 3, replicas: [1, 2])
    regions.cut(1, 2)
    let table: Table = try #require(regions.table(in: 1))
    var definition: TableDefinition = table.definition
    definition.timeToLive = Array("ends".utf8)
    let atMs: UInt64 = regions.test.there.wallTimesMs.newest
    _ = regions.test.call(regions.test.there, .alterTable(TableAlteration(of: table, to: definition, atMs: atMs)))
    regions.run(for: .seconds(1))
    #expect(regions.deleteTable(in: 1))
    try regions.settle()
    #expect([0, 2].allSatisfy { regions.table(in: $0)?.definition.timeToLive == definition.timeToLive })
  }

  /// The new table has the id of the lost one.
  @Test func aWriteForALostTableReachesNoNewOne() throws {
    let test = TestWorld(seed: 8, regions: 1, coordinators: 2)
    try test.make()
    let lost: Table = try #require(test.table(in: test.here))
    test.world.run(for: .seconds(3))
    test.here.cut([[.coordinator(1)], [.node(NodeID(1))]])
    test.here.wipe(NodeID(1))
    test.here.start(NodeID(1))
    try test.make("other")
    #expect(test.isDone(within: .seconds(5)) { test.table(in: test.here, "other")?.status == .active })
    let write = ItemWrite(key: key(lost.id, "k"), action: .put(item("k", [:])))
    var outcome: CallOutcome?
    test.here.submit(.write(write), via: 1) { outcome = $0 }
    test.here.heal()
    test.world.run(for: .seconds(20)) { outcome != nil }
    guard case .failed? = outcome else { throw TestFailure(text: "The write ended as \(String(describing: outcome)).") }
  }

  /// The third region cannot tell the lost one for a while, and would then give up the new replica.
  @Test func aLostReplicaCanBeAddedAgainAsSoonAsItIsForgotten() throws {
    let regions = try ChangingRegions(seed: 4, count: 3, replicas: [1, 2])
    regions.wipe(1)
    regions.cut(1, 2)
    #expect(regions.remove(1, from: 0))
    let isAdded: Bool = regions.test.isDone(within: .seconds(3)) { regions.add(1, from: 0) }
    regions.run(for: .seconds(1))
    regions.test.world.heal()
    #expect(isAdded || regions.test.isDone(within: .seconds(10)) { regions.add(1, from: 0) })
    try regions.settle()
    #expect(regions.holders == [0, 1, 2])
  }

  /// In the last two seeds, a region that has just been founded is asked for a replica.
  @Test(arguments: Array(UInt64(0)..<10) + [409, 761])
  func anyOrderOfChangesEndsWithWholeReplicasThatKnowEachOther(seed: UInt64) throws {
    let regions = try ChangingRegions(seed: seed, count: 4, replicas: [1])
    var random = SeededRandom(seed: seed)
    for _ in 0..<24 {
      if random.index(2) == 0 { regions.write(in: random.index(4)) }
      // The first region keeps its replica.
      let subject: Int = 1 + random.index(3)
      let other: Int = (subject + 1 + random.index(3)) % 4
      switch random.index(12) {
      case 0...4: _ = regions.add(subject, from: other)
      case 5, 6: _ = regions.remove(subject, from: other)
      case 7: _ = regions.deleteTable(in: subject)
      case 8: regions.wipe(subject)
      case 9: regions.cut(subject, other)
      default: regions.test.world.heal()
      }
      regions.run(for: .milliseconds([20, 100, 500, 1_500][random.index(4)]))
    }
    try regions.settle()
  }
}
