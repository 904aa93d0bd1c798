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

@Suite struct RegionArchiveScenarioTests {
  @Test func aReplicaArchivesWhatArrivesAndNothingThatIsWithheld() throws {
    let rule = Residency.Rule(
      region: "r2", attributes: [Residency.Attribute(name: GuardedItem.secret, treatment: .mask)])
    let test = TestWorld(
      seed: 29, residencies: [TableResidency(table: TestWorld.table, residency: Residency(rules: [rule]))],
      archiving: ArchivePace())
    try test.make()
    test.world.run(for: .seconds(2))
    try test.change(isReplicated: true)
    #expect(
      test.isDone(within: .seconds(20)) { test.isReplicated() == true && test.table(in: test.there)?.status == .active }
    )
    for region in test.world.regions {
      let table = try #require(test.table(in: region))
      var definition = table.definition
      definition.pointInTimeRecovery = PointInTimeRecovery(enabledAtMs: 0, days: 1)
      _ = test.call(region, .alterTable(TableAlteration(of: table, to: definition, atMs: region.wallTimesMs.newest)))
    }
    let table = try #require(test.table(in: test.here)).id
    for number in 0..<10 {
      let item = GuardedItem.item("k\(number)", 1, isWhole: true, bodyBytes: 1)
      _ = test.call(test.here, .write(ItemWrite(key: key(table, "k\(number)"), action: .put(item))))
    }
    test.world.run(for: .seconds(7))
    try test.change(isReplicated: false)
    #expect(test.isDone(within: .seconds(20)) { test.table(in: test.there) == nil })

    let archive = Archive(test.there.objectStore)
    let items = archive.items(at: try archive.point(ofBackup: #require(try archive.backups().first).id))
    var count = 0
    while try items.next() != nil { count += 1 }
    #expect(count == 10)
    let hasSecrets = try test.world.regions.map { region in
      try region.objectStore.objects.contains { GuardedItem.isRevealed(by: try region.objectStore.get($0.name)) }
    }
    #expect(hasSecrets == [true, false])
  }
}
