import Archive
import Catalog
import Environment
import Items
import Messages
import SimulatedDisk
import Testing

@Suite struct ReadingTests {
  @Test(arguments: [1, 2_000, 1 << 20]) func everyCutIsRestoredInAnyMemory(windowBytes: Int) throws {
    let model = try ModelArchive.filled(seed: UInt64(windowBytes))
    for number in model.cuts.indices {
      #expect(try model.restored(model.point(number), windowBytes: windowBytes) == model.expected(number))
    }
  }

  @Test func aReaderGoesOnFromAPositionOrAHash() throws {
    let model = try ModelArchive.filled()
    let point = try model.archive.point(model.point(5).token)
    var (found, position): ([EncodedItem], ArchivePosition?) = ([], nil)
    while case let reader = model.archive.items(at: point, after: position), let item = try reader.next() {
      found.append(item)
      position = reader.position
    }
    #expect(found == model.expected(5))
    let rest = model.cuts[5].items.filter { $0.key.hash >= 1 << 63 }.min { $0.key < $1.key }
    #expect(try model.archive.items(at: point, after: ArchivePosition(hash: 1 << 63)).next() == rest?.value)
  }

  @Test func aReaderGoesOnAfterTheStoreFailed() throws {
    let model = try ModelArchive.filled()
    let reader = model.archive.items(at: try model.point(3), windowBytes: 4_000)
    model.store.faultsPerMille = 80
    var (found, failures): ([EncodedItem], Int) = ([], 0)
    while failures < 1_000 {
      do {
        guard let item = try reader.next() else { break }
        found.append(item)
      } catch { failures += 1 }
    }
    #expect(failures > 0 && found == model.expected(3))
  }

  @Test(arguments: [(0, 9), (2, 3), (4, 4)]) func changesHaveBothImages(from: Int, to: Int) throws {
    let model = try ModelArchive.filled()
    let (before, after) = (model.cuts[from].items, model.cuts[to].items)
    let keys = Set(before.keys).union(after.keys).filter { before[$0] != after[$0] }.sorted()
    let reader = model.archive.changes(from: try model.point(from), to: try model.point(to), windowBytes: 2_000)
    var found: [[EncodedItem?]] = []
    while let change = try reader.next() { found.append([change.old, change.new]) }
    #expect(found == keys.map { [before[$0], after[$0]] })
  }

  @Test func aTimeBeforeThePeriodIsRefused() throws {
    let model = try ModelArchive.filled()
    let table = try #require(try model.archive.tables().first)
    #expect(table.earliestMs == model.cuts[0].cut.fromMs && table.latestMs == model.nowMs && table.state == .live)
    #expect(
      #expect(throws: ArchiveError.self) { try model.archive.point(of: model.id, atMs: table.earliestMs - 1) }?.kind
        == .notRestorable)
  }

  @Test func aSearchReadsEachListOnce() throws {
    let model = try ModelArchive.filled()
    var before: Int = model.store.getCount
    _ = try model.point(8)
    #expect(model.store.getCount - before <= model.cuts.count)
    before = model.store.getCount
    #expect(try model.archive.nextCutMs(of: model.id, afterMs: model.cuts[3].cut.fromMs) == model.cuts[4].cut.fromMs)
    #expect(model.store.getCount - before <= model.cuts.count)
  }

  @Test(arguments: [1_500, 4_500] as [UInt64]) func aLeaderWhoseClockIsBehindStillHasTheNewestCut(byMs: UInt64) throws {
    let model = try ModelArchive.filled()
    let earlierLeadersMs: UInt64 = model.nowMs
    model.nowMs -= byMs
    model.change(30)
    try model.cut()
    let latestMs: UInt64 = try #require(try model.archive.table(model.id)?.latestMs)
    for atMs in [latestMs, earlierLeadersMs, earlierLeadersMs + 3_600_000] {
      #expect(try model.restored(model.archive.point(of: model.id, atMs: atMs)) == model.expected(10))
    }
    #expect(try model.restored(model.point(2)) == model.expected(2))
  }

  /// Objects that overlap may stand in for each other, so a restore need not fail. It is never wrong.
  @Test(arguments: [false, true]) func aDamagedOrMissingObjectNeverGivesWrongItems(isMissing: Bool) throws {
    var noticed: Int = 0
    for name in try ModelArchive.filled().store.objects.map(\.name) where name.contains("/shards/") {
      let model = try ModelArchive.filled()
      if isMissing { try model.store.delete(name) } else { model.store.spoil(name) }
      do { #expect(try model.restored(model.point(3)) == model.expected(3)) } catch let error as ArchiveError {
        #expect(error.kind == .damaged)
        noticed += 1
      }
    }
    #expect(noticed >= 10)
  }

  @Test func aDamagedManifestOrListIsNamedAndHidesNothingElse() throws {
    let model = try ModelArchive.filled()
    try model.backUp("one")
    try model.backUp("two")
    for prefix in ["backups/one/", "archives/\(model.id.text)/cuts/"] {
      model.store.spoil(try model.store.list(prefix: prefix, after: nil, limit: 1)[0].name)
    }
    #expect(try model.archive.backups().map(\.id) == ["two"] && model.archive.damagedBackups() == ["one"])
    #expect(#expect(throws: ArchiveError.self) { try model.point(9) }?.kind == .damaged)
    #expect(try model.archive.table(model.id)?.latestMs == model.cuts[8].cut.untilMs)
    #expect(try model.restored(model.point(8)) == model.expected(8))
  }

  @Test func anObjectThatIsSpoiltAsItIsWrittenDoesNotCount() throws {
    let model = try ModelArchive.filled()
    model.store.faultsPerMille = 200
    let written = (0..<60).map { "b\($0)" }.filter { (try? model.backUp($0)) != nil }
    model.store.faultsPerMille = 0
    #expect((1..<60).contains(written.count))
    #expect(
      try Set(model.archive.backups().map(\.id)).isSuperset(of: written) && model.archive.damagedBackups().isEmpty)
  }
}
