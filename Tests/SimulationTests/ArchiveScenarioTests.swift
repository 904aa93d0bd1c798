import Archive
import Catalog
import Coordinator
import Environment
import Items
import Messages
import Node
import SimulatedDisk
import Testing

@testable import Simulation

@Suite struct ArchiveScenarioTests {
  @Test(arguments: [nil, StreamViewType.keysOnly]) func eachSecondIsRestored(stream: StreamViewType?) throws {
    let test = try ArchivedRegion(stream: stream)
    try test.period(.cut)
    var times: [UInt64] = []
    for value in 1...7 {
      test.set(0..<20, to: value)
      times.append(test.nowMs)
      test.cluster.run(for: .milliseconds(1_130))
    }
    test.set(0..<20, to: nil)
    #expect(try test.newestValues() == [:])
    for (value, atMs) in zip(1..., times) { #expect(try test.values(atMs: atMs) == all(0..<20, value)) }
  }

  @Test func anIdleTableWritesNothingAndPausesNobody() throws {
    let test = try ArchivedRegion()
    test.set(0..<5, to: 1)
    try test.period()
    // The checkpoint follows the cut.
    test.cluster.run(for: .seconds(2))
    let before = (test.store.putCount, test.total(\.cuts), test.catalog.version)
    test.cluster.run(for: .seconds(40))
    #expect(try #require(try test.period(.nothing)).latestMs > test.nowMs - 1_500)
    #expect((test.store.putCount, test.total(\.cuts), test.catalog.version) == before)
    // A restore has the last cut stored once more.
    #expect(try test.newestValues() == all(0..<5, 1))
    #expect((test.store.putCount - 1, test.total(\.cuts), test.catalog.version) == before)
  }

  @Test func idleTablesAreNotProbedUntilOneChanges() throws {
    let test = try ArchivedRegion()
    try test.period()
    test.cluster.run(for: .seconds(4))
    let probes = test.total(\.probes)
    test.cluster.run(for: .seconds(5))
    #expect(test.total(\.probes) == probes)
    test.set(0..<1, to: 1)
    let atMs = test.nowMs
    test.cluster.run(for: .seconds(7))
    #expect(try test.total(\.probes) > probes && test.values(atMs: atMs) == [0: 1])
  }

  @Test func nothingIsWrittenWhileRecoveryIsOff() throws {
    let test = try ArchivedRegion(hasRecovery: false)
    test.set(0..<20, to: 1)
    test.cluster.run(for: .seconds(7))
    #expect(try test.store.putCount == 0 && test.period() == nil)
    try test.alter { $0.pointInTimeRecovery = PointInTimeRecovery(enabledAtMs: test.nowMs, days: 1) }
    #expect(try test.newestValues() == all(0..<20, 1))
    try test.alter { $0.pointInTimeRecovery = nil }
    test.cluster.run(for: .seconds(1))
    #expect(try test.catalog.table(test.table)?.archive == nil && test.archive.tables().map(\.state) == [.switchedOff])
    let count = test.store.putCount
    test.set(0..<20, to: 2)
    test.cluster.run(for: .seconds(35))
    #expect(test.store.putCount == count)
    test.region.compareReplicas()
  }

  /// The base is read long after the cut.
  @Test(arguments: [nil, StreamViewType.keysOnly]) func aBackupHasNoWriteAfterItsAnswer(stream: StreamViewType?) throws
  {
    let test = try ArchivedRegion(hasRecovery: false, stream: stream)
    test.set(0..<200, to: 1)
    test.store.isAway = true
    try test.backUp("b")
    test.set(0..<100, to: nil)
    test.set(100..<300, to: 2)
    test.store.isAway = false
    #expect(try test.values(ofBackup: "b") == all(0..<200, 1))
    #expect(test.cluster.run(for: .seconds(2)) { test.catalog.table(test.table)?.archive == nil })
  }

  @Test(arguments: TransactionStep.allCases) func aCutHasAllOfATransactionOrNothing(step: TransactionStep) throws {
    let test = try ArchivedRegion()
    test.set(0..<12, to: 1)
    try test.period()
    var isCaught = false
    test.cluster.intercept(step, on: nil) { _, _ in isCaught = true }
    test.cluster.submit(.transactWrite((0..<12).map { TransactionAction(test.write($0, 2)) }, token: nil)) { _ in }
    #expect(test.cluster.run(for: .seconds(1)) { isCaught })
    test.cluster.run(for: .milliseconds(30))
    test.cluster.kill(coordinator: 0)
    try test.backUp("b")
    #expect(!OpenTransactionsCheck(test.cluster).isIdle)
    #expect(try test.values(ofBackup: "b") == all(0..<12, step == .commit ? 2 : 1))
  }

  @Test func tablesThatAreRestoredToOneTimeShareTheirTransactions() throws {
    let test = try ArchivedRegion()
    var definition = TestRegion.definition("other")
    definition.pointInTimeRecovery = PointInTimeRecovery(enabledAtMs: 0, days: 1)
    try test.call(.createTable(definition, createdAtMs: test.nowMs, uniqueID: [9]))
    test.cluster.run(for: .milliseconds(2_100 - test.nowMs % 1_000))
    let other = try #require(test.catalog.table(named: "other"))
    let second = ItemWrite(key: key(other.id, "k0"), action: test.write(0, 1).action)
    try test.call(.transactWrite([TransactionAction(test.write(0, 1)), TransactionAction(second)], token: nil))
    let atMs = test.nowMs + 200
    test.cluster.run(for: .milliseconds(500))
    test.set(1..<2, to: 1)
    test.cluster.run(for: .seconds(7))
    #expect(try test.values(atMs: atMs) == test.values(test.archive.point(of: #require(other.archive).id, atMs: atMs)))
  }

  @Test func aPauseHoldsBackWritesButNoReadsUntilItsPatienceEnds() throws {
    let test = try ArchivedRegion(hasRecovery: false) { $0.shards = 1 }
    let leader = try test.leader(of: 1)
    let begin = Request(id: 1, shard: ShardID(1), operation: .feature(BeginCut(tables: [test.table], patienceMs: 200)))
    test.cluster.node(leader)?.received([begin], connection: 1, now: test.cluster.now)
    var isWritten = false
    test.cluster.submit(.write(test.write(0, 1))) { if case .written = $0 { isWritten = true } }
    try test.call(.get(key(test.table, "k0"), consistent: true))
    #expect(!test.cluster.run(for: .milliseconds(150)) { isWritten })
    #expect(test.cluster.run(for: .milliseconds(150)) { isWritten })
  }

  @Test func aBackupCountsItemsThatCameAfterTheBase() throws {
    let test = try ArchivedRegion()
    try test.period()
    test.set(0..<40, to: 1)
    test.cluster.run(for: .seconds(3))
    try test.backUp("b")
    #expect(try test.values(ofBackup: "b").count == 40 && test.catalog.backup("b")?.itemCount == 40)
  }

  @Test func aDropWaitsForTheStoreAndLeavesEveryWrite() throws {
    let test = try ArchivedRegion()
    test.store.isAway = true
    test.set(0..<50, to: 1)
    test.cluster.submit(.deleteTable(name: "patients")) { _ in }
    test.cluster.run(for: .seconds(3))
    guard case .failed(.unknownTable) = try test.call(.write(test.write(0, 2))) else {
      Issue.record("A table that is being dropped takes a write.")
      return
    }
    let leader = try test.leader(of: 0)
    test.cluster.crash(leader)
    test.cluster.start(leader)
    #expect(!test.cluster.run(for: .seconds(3)) { test.catalog.tables.isEmpty })
    test.store.isAway = false
    #expect(test.cluster.run(for: .seconds(5)) { test.catalog.tables.isEmpty })
    let backups = try test.archive.backups()
    #expect(backups.map(\.name) == ["patients$DeletedTableBackup"])
    #expect(try test.values(ofBackup: #require(backups.first).id) == all(0..<50, 1))
  }

  @Test func aGapShortensThePeriod() throws {
    let test = try ArchivedRegion { $0.archiving?.backlogBytesMax = 4 << 10 }
    let before = try #require(try test.period())
    test.store.isAway = true
    // The simulated log has no room for all of them at once.
    for first in stride(from: 0, to: 300, by: 100) { test.set(first..<first + 100, to: 1) }
    test.cluster.run(for: .seconds(2))
    #expect(test.total(\.gaps) > 0 && test.total(\.backlogBytes) <= 3 * (4 << 10))
    test.store.isAway = false
    #expect(try test.newestValues() == all(0..<300, 1))
    #expect(try #require(try test.period()).earliestMs > before.latestMs)
    #expect(throws: ArchiveError.self) { try test.values(atMs: before.latestMs) }
  }

  /// No shard has a change that waits. With no items, the new chains even start where the lost ones did.
  @Test(arguments: [0, 30]) func aBackupAfterTheStoreWasEmptiedIsRestored(items: Int) throws {
    let test = try ArchivedRegion()
    try test.period()
    test.set(0..<items, to: 1)
    let before = try #require(try test.period())
    for object in test.store.objects { try test.store.delete(object.name) }
    try test.backUp("b")
    #expect(try test.values(ofBackup: "b") == all(0..<items, 1))
    #expect(try test.newestValues() == all(0..<items, 1))
    #expect(try #require(try test.period()).earliestMs > before.latestMs)
    #expect(test.total(\.gaps) == 1)
  }

  @Test func recoveryBeginsAnewInAnEmptiedStoreAndOutlivesItsLeader() throws {
    let test = try ArchivedRegion()
    test.set(0..<30, to: 1)
    let before = try #require(try test.period())
    for object in test.store.objects { try test.store.delete(object.name) }
    #expect(test.cluster.run(for: .seconds(45)) { test.total(\.gaps) == 1 })
    let after = try #require(try test.period())
    #expect(after.earliestMs > before.latestMs)
    let leader = try test.leader(of: 0)
    test.cluster.crash(leader)
    test.cluster.start(leader)
    test.cluster.run(for: .seconds(5))
    test.set(0..<10, to: 2)
    #expect(try test.newestValues() == all(0..<30, 1).merging(all(0..<10, 2)) { $1 })
    #expect(try test.period()?.earliestMs == after.earliestMs)
    try test.alter { $0.pointInTimeRecovery = nil }
    #expect(test.cluster.run(for: .seconds(3)) { test.catalog.table(test.table)?.archive == nil })
    try test.alter { $0.pointInTimeRecovery = PointInTimeRecovery(enabledAtMs: test.nowMs, days: 1) }
    #expect(try test.newestValues().count == 30)
    test.region.compareReplicas()
  }

  @Test func aStoreThatFailsOrIsEmptyForAMomentKeepsThePeriod() throws {
    let test = try ArchivedRegion()
    test.set(0..<30, to: 1)
    let before = try #require(try test.period())
    let bases = try test.store.objects.map(\.name).filter { $0.split(separator: "/").contains("bases") }.map {
      (name: $0, bytes: try test.store.get($0))
    }
    for base in bases { try test.store.delete(base.name) }
    try test.backUp("b")
    test.cluster.run(for: .seconds(3))
    test.store.isAway = true
    test.cluster.run(for: .seconds(15))
    #expect(test.catalog.backup("b")?.status == .creating)
    test.store.isAway = false
    for base in bases { try test.store.put(base.name, base.bytes) }
    #expect(try test.values(ofBackup: "b") == all(0..<30, 1))
    #expect(try test.period()?.earliestMs == before.earliestMs && test.total(\.gaps) == 0)
  }

  @Test func thePeriodOutlivesAPowerCutOfAllNodes() throws {
    let test = try ArchivedRegion()
    test.set(0..<30, to: 1)
    let before = try #require(try test.period())
    test.set(0..<30, to: 2)
    for node in test.cluster.nodeIDs { test.cluster.crash(node) }
    for node in test.cluster.nodeIDs { test.cluster.start(node) }
    test.cluster.run(for: .seconds(5))
    #expect(try test.newestValues() == all(0..<30, 2) && test.period()?.earliestMs == before.earliestMs)
    #expect(try test.values(atMs: before.latestMs) == all(0..<30, 1))
    test.region.compareReplicas()
  }

  /// Two nodes are a majority, and neither knows whose clock is right.
  @Test(arguments: [-12_000, -3_600_000]) func aWrongClockAfterAPowerCutChangesNoEarlierTime(byMs: Int) throws {
    let test = try ArchivedRegion()
    var times: [UInt64] = []
    for value in 1...5 {
      test.set(0..<20, to: value)
      try test.period()
      times.append(test.nowMs)
      test.cluster.run(for: .seconds(2))
    }
    let nodes = test.cluster.nodeIDs
    for node in nodes { test.cluster.crash(node) }
    test.cluster.stray(.node(nodes[0]), milliseconds: byMs)
    for node in nodes.dropLast() { test.cluster.start(node) }
    test.cluster.run(for: .seconds(3))
    test.set(0..<20, to: 6)
    try test.backUp("b")
    #expect(try test.values(ofBackup: "b") == all(0..<20, 6))
    test.cluster.start(nodes[nodes.count - 1])
    test.cluster.run(for: .seconds(5))
    #expect(try test.newestValues() == all(0..<20, 6))
    for (value, atMs) in zip(1..., times) { #expect(try test.values(atMs: atMs) == all(0..<20, value)) }
  }

  /// Two nodes whose clocks disagree date no cut.
  @Test(arguments: [false, true]) func aNewLeaderWithoutACutOffersTheStoredPeriod(isStoreAway: Bool) throws {
    let test = try ArchivedRegion()
    try test.period()
    test.cluster.run(for: .seconds(5))
    let writtenMs = test.nowMs
    test.set(0..<20, to: 1)
    let before = try #require(try test.period())
    let nodes = test.cluster.nodeIDs
    for node in nodes { test.cluster.crash(node) }
    test.store.isAway = isStoreAway
    test.cluster.stray(.node(nodes[0]), milliseconds: -3_600_000)
    for node in nodes.dropLast() { test.cluster.start(node) }
    test.cluster.run(for: .seconds(3))
    if isStoreAway { #expect(try test.period(.nothing) == nil) }
    test.store.isAway = false
    let after = try #require(try test.period())
    #expect(after.isBehind && after.earliestMs == before.earliestMs && after.latestMs >= writtenMs)
    #expect(try test.values(atMs: after.latestMs) == all(0..<20, 1))
  }

  @Test func theSecondsBeforeTheDeathOfTheLeaderAreRestored() throws {
    let test = try ArchivedRegion()
    try test.period()
    var times: [UInt64] = []
    test.store.isAway = true
    for value in 1...4 {
      test.set(0..<20, to: value)
      times.append(test.nowMs)
      test.cluster.run(for: .milliseconds(1_130))
    }
    test.cluster.crash(try test.leader(of: 0))
    test.store.isAway = false
    test.cluster.run(for: .seconds(3))
    test.set(0..<20, to: 5)
    #expect(try test.newestValues() == all(0..<20, 5))
    for (value, atMs) in zip(1..., times) { #expect(try test.values(atMs: atMs) == all(0..<20, value)) }
  }

  /// Writes go on for 4.5 s, and their cuts are lost in a power cut of all nodes.
  @Test func aTimeWhoseCutWasLostIsAHoleAndAnIdleTimeIsNot() throws {
    let test = try ArchivedRegion()
    test.set(0..<20, to: 1)
    try test.period()
    test.cluster.run(for: .seconds(20))
    let id = try #require(test.catalog.table(test.table)?.archive?.id)
    let quietUntilMs = test.nowMs
    test.store.isAway = true
    for value in 2...4 {
      test.set(0..<20, to: value)
      test.cluster.run(for: .milliseconds(1_500))
    }
    let lostMs = test.nowMs
    for node in test.cluster.nodeIDs { test.cluster.crash(node) }
    for node in test.cluster.nodeIDs { test.cluster.start(node) }
    test.store.isAway = false
    test.cluster.run(for: .seconds(5))
    #expect(try test.newestValues() == all(0..<20, 4))
    let hole = try test.archive.moment(of: id, atMs: lostMs)
    #expect(try hole.isInHole && test.values(hole.point) == all(0..<20, 1))
    #expect((quietUntilMs - 100...quietUntilMs + 100).contains(hole.reachedMs))
    #expect(try test.archive.moment(of: id, atMs: quietUntilMs - 5_000).reachedMs == quietUntilMs - 5_000)
    let nextMs = try #require(try test.archive.nextCutMs(of: id, afterMs: lostMs))
    #expect(try test.values(atMs: nextMs) == all(0..<20, 4) && test.values(atMs: nextMs - 1) == all(0..<20, 1))
  }

  /// The date of the next change does not prove an idle time if that change waited in another region.
  @Test func anIdleTimeIsKnownWithoutTheChangesAfterIt() throws {
    let test = try ArchivedRegion()
    test.set(0..<20, to: 1)
    try test.period()
    test.cluster.run(for: .seconds(20))
    let (id, idleMs) = (try #require(test.catalog.table(test.table)?.archive?.id), test.nowMs - 3_000)
    test.set(0..<20, to: 2)
    try test.period()
    #expect(try test.archive.point(of: id, atMs: idleMs).holdsUntilMs >= idleMs)
  }

  @Test func cutsGoAroundABrokenLink() throws {
    let test = try ArchivedRegion { $0.shards = 6 }
    let own = try test.leader(of: 0)
    let other = try #require(try (1...6).map(test.leader).first { $0 != own })
    test.cluster.cut([[.node(own)], [.node(other)]])
    test.set(0..<30, to: 1)
    test.cluster.run(for: .seconds(3))
    #expect(try test.newestValues() == all(0..<30, 1))
  }

  /// Without a replica of the shard, a node guesses after each silence, and is told the silent leader again.
  @Test func cutsGoAroundABrokenLinkToTheLeaderOfAForeignShard() throws {
    let test = try ArchivedRegion { ($0.nodes, $0.shards) = (5, 5) }
    let own = try test.leader(of: 0)
    let foreign = try #require(test.catalog.shardMap?.shards.first { !$0.nodes.contains(own) }?.id)
    let other = try #require(test.nodes.flatMap(\.status).first { $0.shard == foreign }?.leader)
    test.cluster.cut([[.node(own)], [.node(other)]])
    test.set(0..<30, to: 1)
    test.cluster.run(for: .seconds(8))
    #expect(try test.newestValues() == all(0..<30, 1))
  }

  @Test func aNewBaseLetsOldObjectsExpire() throws {
    let test = try ArchivedRegion { $0.archiving?.renewalBytesMin = 64 << 10 }
    for value in 1...6 {
      test.set(0..<20, to: value)
      try test.period()
    }
    test.cluster.run(for: .seconds(7))
    let count = test.store.objects.count
    _ = try test.archive.expire(nowMs: test.nowMs + 36 * 86_400_000, catalog: test.catalog)
    #expect(test.store.objects.count < count / 2)
    #expect(try test.newestValues() == all(0..<20, 6))
  }

  @Test func nodesWithoutAStoreNameTheSettingAndStillDrop() throws {
    let test = try ArchivedRegion { $0.archiving = nil }
    guard case .failed(.failed(let text)) = try test.call(.procedure(AskArchive(table: test.table, wait: .cut))) else {
      Issue.record("The question is not refused.")
      return
    }
    #expect(text.contains("'archive'"))
    try test.call(.deleteTable(name: "patients"))
    #expect(test.catalog.tables.isEmpty)
  }

  @Test(arguments: [false, true]) func aStreamOutlivesItsTable(hasRecovery: Bool) throws {
    let test = try ArchivedRegion(hasRecovery: hasRecovery, stream: .newImage)
    test.set(0..<30, to: 1)
    try test.call(.deleteTable(name: "patients"))
    let stream = try #require(test.catalog.droppedTables.first?.closedStreams.first?.stream)
    func pages() throws -> [StreamPage] {
      let read = StreamRead(table: test.table, startedAtMs: stream.startedAtMs, start: .horizon, recordsMax: 100)
      return try (UInt32(1)...3).compactMap {
        if case .stream(let page) = try test.call(.stream(read, ShardID($0))) { page } else { nil }
      }
    }
    test.cluster.run(for: .seconds(2))
    for node in test.cluster.nodeIDs { test.cluster.crash(node) }
    for node in test.cluster.nodeIDs { test.cluster.start(node) }
    #expect(try pages().flatMap(\.records).count == 30 && pages().allSatisfy { $0.span?.until != nil })
    guard case .failed(.unknownTable) = try test.call(.get(key(test.table, "k1"), consistent: true)) else {
      Issue.record("A dropped table serves an item.")
      return
    }
    test.region.compareReplicas()
    for node in test.cluster.nodeIDs { test.cluster.stray(.node(node), milliseconds: 86_500_000) }
    test.cluster.run(for: .seconds(66))
    #expect(try pages().isEmpty)
  }

  @Test func seedsRestoreWhatTheirClientsWrote() throws {
    for seed in (UInt64(4)...40).filter({ SimulationOptions.drawn(seed: $0).archiving != nil }).prefix(2) {
      let run = SeedRun(seed: seed, length: .seconds(5))
      #expect(run.run().violations == [])
      #expect(run.cluster.objectStore.putCount > 5, "A thin run proves nothing.")
    }
  }
}
