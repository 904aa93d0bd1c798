import Archive
import Catalog
import Messages
import Testing

@Suite struct CatalogBackupTests {
  private let model: ModelArchive = ModelArchive()

  /// Commands and the catalog go through their encodings.
  @discardableResult private func apply(_ command: CatalogCommand) throws -> CatalogOutcome {
    #expect(try CatalogCommand(command.encode()) == command)
    let outcome = model.apply(command)
    #expect(try Catalog(model.catalog.encode()) == model.catalog)
    return try CatalogOutcome(outcome.encode())
  }

  @discardableResult private func step(_ step: ArchiveChange.Step, of id: ArchiveID? = nil) throws -> CatalogOutcome {
    try apply(.changeArchive(ArchiveChange(step, of: id ?? model.id, table: model.table.id)))
  }

  @Test func aBackupIsListedOnceAndLeavesItsTableAsItIs() throws {
    let version = model.table.version
    for _ in 0..<2 {
      #expect(try apply(.changeBackups(.create(id: "1", name: "b", table: model.table.id, atMs: 5))) == .done)
    }
    try step(.restorable(sinceMs: 4, chains: 9))
    try step(.complete(backup: "1", size: TableSize(rows: 3, bytes: 70)))
    let backup = try #require(model.catalog.backups.first)
    #expect(model.catalog.backups.count == 1 && backup.status == .available && backup.itemCount == 3)
    #expect(model.table.version == version && model.table.status == .active)
    #expect(
      try apply(.changeBackups(.forget(id: "1"))) == .done && apply(.changeBackups(.forget(id: "1"))) == .backupNotFound
    )
    #expect(try apply(.changeBackups(.adopt(backup))) == .done && model.catalog.backups == [backup])
  }

  @Test func stepsThatComeTooLateOrTooEarlyChangeNothing() throws {
    let before = model.catalog
    for early in [ArchiveChange.Step.start, .stop, .close(atMs: 1), .finish, .remove] {
      #expect(try step(early) != .done)
    }
    #expect(try step(.start, of: ArchiveID("other")) != .done)
    #expect(try step(.restorable(sinceMs: 1, chains: 0), of: ArchiveID("other")) != .done)
    #expect(model.catalog == before)
  }

  @Test func aDropWaitsUntilTheArchiveIsClosed() throws {
    try apply(.deleteTable(name: "patients"))
    try step(.close(atMs: 7))
    #expect(model.catalog.backups.map(\.name) == ["patients$DeletedTableBackup"])
    #expect(model.catalog.archiveHoldsDrop(of: model.table, hasStore: false))
    try step(.finish)
    #expect(!model.catalog.archiveHoldsDrop(of: model.table, hasStore: true))
  }

  @Test func theListHasABound() {
    let outcomes = (0...Catalog.backupsMax).map {
      model.apply(.changeBackups(.create(id: "\($0)", name: "b", table: model.table.id, atMs: 5)))
    }
    #expect(outcomes.dropLast().allSatisfy { $0 == .done } && outcomes.last == .tooManyBackups)
  }
}
