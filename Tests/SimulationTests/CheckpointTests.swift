import Archive
import Catalog
import Coordinator
import Environment
import Messages
import Node
import SimulatedDisk
import Testing

@testable import Simulation

@Suite struct CheckpointTests {
  /// Each table stores its cuts at its own times. All disks may be lost at any of these steps.
  @Test(arguments: [false, true]) func aCheckpointNeverShowsAnEffectWithoutItsCause(killsLeader: Bool) throws {
    let test = try ArchivedRegion()
    let id = try test.region.makeTable("other")
    test.cluster.run(for: .seconds(1))
    let other = try #require(test.catalog.table(id))
    var definition = other.definition
    definition.pointInTimeRecovery = PointInTimeRecovery(enabledAtMs: 0, days: 1)
    try test.call(.alterTable(TableAlteration(of: other, to: definition, atMs: test.nowMs)))
    test.cluster.run(for: .seconds(8))
    test.set(0..<1, to: 0)
    test.cluster.run(for: .seconds(2))
    var (newest, wasUneven) = (0, false)
    for value in 1...80 {
      if killsLeader, value == 30 { test.cluster.crash(try test.leader(of: 0)) }
      test.set(0..<1, to: value)
      try test.call(.write(ItemWrite(key: key(other.id, "k0"), action: test.write(0, value).action)))
      test.cluster.run(for: .milliseconds(250))
      let tables = try test.archive.tables().sorted { $0.table.name > $1.table.name }
      let checkpoints = try test.archive.checkpoints()
      let values = try tables.map { table in
        let timeMs = try #require(table.commonMs(by: checkpoints))
        return try test.values(test.archive.point(of: table.id, atMs: timeMs))[0] ?? 0
      }
      #expect((0...1).contains(values[0] - values[1]) && values[1] >= newest)
      newest = values[1]
      wasUneven = wasUneven || tables[0].latestMs > tables[1].latestMs + 1_000
    }
    #expect(wasUneven && newest > 50)
    #expect(try test.archive.checkpoints().count <= 3)
  }

  @Test func anAwaitedCheckpointHasEveryEarlierWrite() throws {
    let test = try ArchivedRegion()
    func isArchived() throws -> Bool {
      var askedAtMs: UInt64?
      for _ in 0..<30 {
        let outcome = try test.call(.procedure(AwaitCheckpoint(table: test.table, askedAtMs: askedAtMs)))
        guard case .checkpoint(let answer) = outcome else { continue }
        if !answer.isWaiting { return true }
        askedAtMs = answer.askedAtMs
      }
      return false
    }
    for value in 1...3 {
      test.set(0..<1, to: value)
      test.store.isAway = value == 2
      if test.store.isAway { #expect(try !isArchived()) }
      test.store.isAway = false
      #expect(try isArchived())
      let table = try #require(try test.archive.tables().first)
      let timeMs = try #require(table.commonMs(by: try test.archive.checkpoints()))
      #expect(try test.values(atMs: timeMs) == [0: value])
    }
    test.cluster.run(for: .seconds(20))
    #expect(try isArchived())
  }

  @Test func aLaterClusterNeitherErasesUsersNorBringsBackARevokedKey() throws {
    let test = try ArchivedRegion(hasRecovery: false)
    let (ann, key) = (
      CatalogRecord(name: "user/ann", version: 1, bytes: [1]), CatalogRecord(name: "key/a", version: 1, bytes: [2])
    )
    let revoked = CatalogRecord(name: key.name, version: .max, bytes: [])
    for (salt, records) in [[ann, key], [revoked], [key]].enumerated() {
      try ArchivedUsers.add(records, to: test.archive, salt: UInt64(salt))
    }
    #expect(try ArchivedUsers(in: test.archive).records == [revoked, ann])
  }
}
