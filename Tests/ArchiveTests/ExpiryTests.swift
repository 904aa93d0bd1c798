import Archive
import Catalog
import Environment
import Items
import Messages
import SimulatedDisk
import Testing

@Suite struct ExpiryTests {
  /// One cut a day, of which two days are kept.
  private let model: ModelArchive
  private let dayMs: UInt64 = ModelArchive.dayMs

  init() throws { model = try ModelArchive.filled(stepMs: ModelArchive.dayMs) }

  @discardableResult private func expire(afterDays days: UInt64 = 0, in catalog: Catalog? = nil, keeping: [String] = [])
    throws -> ExpiryReport
  {
    try model.archive.expire(nowMs: model.nowMs + days * dayMs, catalog: catalog ?? model.catalog, keeping: keeping)
  }

  @Test func thePeriodStaysWhole() throws {
    #expect(try expire().objects > 10)
    for number in 6...9 { #expect(try model.restored(model.point(number)) == model.expected(number)) }
    #expect(throws: ArchiveError.self) { try model.point(5) }
    #expect(try expire().objects == 0)
  }

  @Test func aRestoreThatIsUnderWayKeepsItsObjects() throws {
    let token = try model.point(1).token
    try expire(keeping: [token])
    #expect(try model.restored(model.archive.point(token)) == model.expected(1))
    try expire()
    #expect(#expect(throws: ArchiveError.self) { try model.archive.point(token) }?.kind == .notFound)
  }

  @Test func aBackupOutlivesItsArchiveAndTheRestGoesWithIt() throws {
    try model.backUp("kept")
    try model.backUp("system", kind: .system)
    try model.archive.end(model.id, as: .dropped, salt: 1)
    try expire(afterDays: 34, in: Catalog())
    #expect(try model.archive.backups().map(\.id) == ["kept", "system"] && model.archive.tables().isEmpty)
    try expire(afterDays: 400, in: Catalog())
    #expect(try model.archive.backups().map(\.id) == ["kept"])
    #expect(try model.restored(model.archive.point(ofBackup: "kept")) == model.expected(9))
    try model.archive.deleteBackup("kept")
    try expire(afterDays: 400, in: Catalog())
    #expect(model.store.objects.isEmpty)
  }

  @Test func nothingExpiresWhileABackupOfTheCatalogIsNotListed() throws {
    let objects = model.store.objects.count
    var catalog = model.catalog
    _ = catalog.apply(.changeBackups(.create(id: "away", name: "away", table: model.table.id, atMs: model.nowMs)))
    let size = TableSize(rows: 1, bytes: 1)
    let step = ArchiveChange(.complete(backup: "away", size: size), of: model.id, table: model.table.id)
    _ = catalog.apply(.changeArchive(step))
    #expect(throws: ArchiveError.self) { try expire(in: catalog) }
    #expect(model.store.objects.count == objects)
    try model.backUp("away")
    #expect(try expire(in: catalog).objects > 0)
  }

  @Test func aNewClusterKeepsALostOneWholeFor35Days() throws {
    var catalog = Catalog()
    #expect(try expire(afterDays: 100, in: catalog).objects == 0)
    _ = catalog.apply(.createTable(model.table.definition, createdAtMs: model.nowMs + 100 * dayMs, uniqueID: [2]))
    #expect(try expire(afterDays: 134, in: catalog).objects == 0)
    try expire(afterDays: 136, in: catalog)
    #expect(model.store.objects.isEmpty)
  }

  @Test func aPassThatIsStoppedLeavesNoHoleAmongTheCuts() throws {
    var left = 2
    _ = try? model.archive.expire(nowMs: model.nowMs, catalog: model.catalog) {
      left -= 1
      if left < 0 { throw ArchiveError(.unavailable, "stopped") }
    }
    #expect(throws: ArchiveError.self) { try model.point(1) }
    for number in 2...9 { #expect(try model.restored(model.point(number)) == model.expected(number)) }
  }

  @Test func aDamagedArchiveIsNamedAndStopsNoListing() throws {
    try model.archive.end(model.id, as: .dropped, salt: 1)
    model.store.spoil(try model.store.list(prefix: "archives/\(model.id.text)/end/", after: nil, limit: 1)[0].name)
    #expect(try model.archive.tables().isEmpty && model.archive.damagedArchives().count == 1)
  }

  @Test func aDamagedManifestKeepsEverythingThatItMayNeed() throws {
    try model.backUp("kept")
    try model.archive.end(model.id, as: .dropped, salt: 1)
    model.store.spoil(try model.store.list(prefix: "backups/", after: nil, limit: 1)[0].name)
    let before = model.store.objects.filter { $0.name.contains("/shards/") }
    try expire(afterDays: 400, in: Catalog())
    #expect(model.store.objects.filter { $0.name.contains("/shards/") } == before)
  }

  @Test func aBaseThatNoCutNamesYetStays() throws {
    let young = ModelArchive()
    young.change(100)
    try young.writeBase()
    #expect(try young.archive.expire(nowMs: young.nowMs + dayMs, catalog: young.catalog).objects == 0)
    // The catalog may be older than the archive.
    #expect(try young.archive.expire(nowMs: young.nowMs + 60_000, catalog: Catalog()).objects == 0)
    #expect(try young.archive.expire(nowMs: young.nowMs + dayMs, catalog: Catalog()).objects > 0)
  }
}
