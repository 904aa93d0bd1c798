import Archive
import Catalog
import Coordinator
import Environment
import Messages
import Node
import SimulatedDisk
import Testing

@testable import Simulation

@Suite struct ArchiveSplitTests {
  @Test func everyMomentAroundSplitsIsRestoredAndExported() throws {
    let test = try ArchivedRegion(hasRecovery: false, stream: .keysOnly) { $0.shards = 2 }
    // So the chains do not start at 0.
    test.set(0..<20, to: 0)
    try test.alter { $0.pointInTimeRecovery = PointInTimeRecovery(enabledAtMs: 0, days: 35) }
    let (before, id) = try (#require(try test.period()), test.archiveID)
    var times: [UInt64] = []
    for (value, shards) in zip(1..., [[], [1], [3, 6], [2], []]) {
      test.set(0..<20 - value, to: value)
      test.split(shards)
      test.cluster.run(for: .milliseconds(1_100))
      times.append(test.nowMs - 10)
    }
    #expect(try test.period()?.earliestMs == before.earliestMs)
    var expected = all(0..<20, 0)
    for (value, atMs) in zip(1..., times) {
      expected.merge(all(0..<20 - value, value)) { $1 }
      #expect(try test.values(atMs: atMs) == expected)
    }
    for atMs in stride(from: before.latestMs, to: times[4], by: 500) {
      #expect(try !test.archive.moment(of: id, atMs: atMs).isInHole)
    }
    let changes = try test.archive.changes(
      from: test.archive.point(of: id, atMs: times[0]), to: test.archive.point(of: id, atMs: times[4]))
    var changed: [Int: Int] = [:]
    while let change = try changes.next(), let old = change.old, let new = change.new {
      #expect(number("v", of: old) == 1)
      #expect(changed.updateValue(number("v", of: new), forKey: number("n", of: new)) == nil)
    }
    #expect(changed == expected.filter { $0.value > 1 })
    test.region.compareReplicas()
  }

  /// The shard of the cut has dropped its items before the store takes its first object.
  @Test func grandchildrenCompleteABackup() throws {
    let test = try ArchivedRegion(hasRecovery: false) { $0.shards = 1 }
    test.set(0..<60, to: 1)
    test.store.isAway = true
    try test.backUp("b")
    test.set(0..<20, to: nil)
    test.split([1, 2])
    test.set(10..<40, to: 2)
    test.set(60..<80, to: 2)
    test.cluster.run(for: .seconds(2))
    test.store.isAway = false
    #expect(try test.values(ofBackup: "b") == all(0..<60, 1))
    #expect(test.cluster.run(for: .seconds(3)) { test.catalog.table(test.table)?.archive == nil })
    try test.expire()
    #expect(try test.values(ofBackup: "b") == all(0..<60, 1))
  }

  @Test(arguments: [false, true]) func aParentStaysUntilItsChangesAreStoredOrUnwanted(isDropped: Bool) throws {
    let test = try ArchivedRegion { $0.shards = 1 }
    try test.period()
    test.store.isAway = true
    test.set(0..<20, to: 1)
    test.split([1])
    let isRetired = { test.cluster.members?.splits.first?.phase == .retired }
    #expect(!test.cluster.run(for: .seconds(35), until: isRetired))
    if isDropped {
      test.store.isAway = false
      try test.call(.deleteTable(name: "patients"))
      #expect(try test.values(ofBackup: #require(test.catalog.backups.first).id) == all(0..<20, 1))
    } else {
      try test.alter { $0.pointInTimeRecovery = nil }
    }
    #expect(test.cluster.run(for: .seconds(35), until: isRetired))
  }

  @Test func theObjectsOfAParentExpireOnceBothChildrenHaveBases() throws {
    let test = try ArchivedRegion {
      $0.shards = 1
      $0.archiving?.baseAgeMsMax = 10_000
    }
    test.set(0..<20, to: 1)
    try test.period()
    test.cluster.run(for: .seconds(2))
    let horizonMs = test.nowMs
    test.split([1])
    test.cluster.run(for: .milliseconds(100))
    test.set(0..<1, to: nil)
    try test.period()
    _ = try test.archive.expire(nowMs: horizonMs + 35 * 86_400_000, catalog: test.catalog, graceMs: 0)
    try test.expire()
    #expect(try test.newestValues() == all(1..<20, 1))
    let hasParent = { test.store.objects.contains { $0.name.contains("/shards/00000001/") } }
    #expect(hasParent())
    test.cluster.run(for: .seconds(10))
    // The next leaders find their bases too old, and those after them begin a new list of cuts.
    test.restart()
    test.restart()
    try test.expire()
    #expect(try !hasParent() && test.values(atMs: test.nowMs) == all(1..<20, 1))
  }

  @Test func aGapInOneChildShortensThePeriod() throws {
    let test = try ArchivedRegion {
      $0.shards = 1
      $0.archiving?.backlogBytesMax = 2 << 10
    }
    let before = try #require(try test.period())
    test.split([1])
    test.restart()
    #expect(try test.period()?.earliestMs == before.earliestMs)
    test.store.isAway = true
    for value in 1...30 { test.set(0..<1, to: value) }
    test.cluster.run(for: .seconds(1))
    test.store.isAway = false
    #expect(try test.newestValues() == [0: 30])
    #expect(try #require(try test.period()).earliestMs > before.latestMs)
  }
}

extension ArchivedRegion {
  fileprivate var archiveID: ArchiveID { get throws { try #require(catalog.table(table)?.archive?.id) } }

  fileprivate func split(_ shards: [Int]) {
    for shard in shards { #expect(cluster.splitAndWait(ShardID(UInt32(shard)))) }
  }

  fileprivate func restart() {
    for node in cluster.nodeIDs { cluster.crash(node) }
    for node in cluster.nodeIDs { cluster.start(node) }
    cluster.run(for: .seconds(5))
  }

  fileprivate func expire() throws { _ = try archive.expire(nowMs: nowMs + 36 * 86_400_000, catalog: catalog) }
}
