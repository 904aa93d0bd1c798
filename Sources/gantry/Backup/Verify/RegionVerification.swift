internal import Access
internal import Archive
internal import Backups
internal import Catalog
internal import Environment
internal import Items
internal import KeyRings
internal import Messages
internal import ObjectStores
internal import Restoring
internal import Settings
internal import Topology

/// Reads a region's tables, backups and users as a restore would. All calls block, and none writes.
final class RegionVerification {
  private static let failuresShown = 10

  private let archive: Archive
  private let checkpoint: RegionCheckpoint?
  private let copies: [ArchivedCopy]
  /// What `gantry cluster restore` would take.
  let chosen: [ArchivedCopy]
  /// By name, the times of the tables that ``tables(required:)`` has read whole.
  private(set) var timesMs: [String: Int] = [:]
  private let expected: ExpectedBackups?
  private var ticker = ProgressTicker(everySeconds: 2)

  init(_ settings: ArchiveSettings, region: String, expected: ExpectedBackups?) throws {
    let store = openArchive(settings)
    self.expected = expected
    archive = Archive(store)
    checkpoint = try archive.checkpoints().first
    copies = ArchivedCopy.all(in: try JSONValue(parsing: ArchiveListing.copies(in: store, of: region)), of: region)
    chosen = TableRecovery().choose(among: copies)
  }

  /// - Parameter required: the tables that have recovery in the topology. A running region knows better.
  func tables(required: [String]) throws -> [StoreOutcome] {
    var failures = try archive.damagedArchives().map { "\($0) is damaged, or its key ring is missing" }
    failures += missingTables(required).map { "the archive lacks \($0)" }
    let recovered = chosen.filter { !$0.isBackup }
    var items = 0
    for copy in recovered {
      do { timesMs[copy.table] = try read(copy) { _ in items += 1 } } catch {
        failures.append("\(copy.table): \(error)")
      }
    }
    var outcomes: [StoreOutcome] = []
    if !failures.isEmpty {
      outcomes.append(failed("tables", failures))
    } else if !recovered.isEmpty {
      let detail = "tables \(recovered.count), items \(items)"
      outcomes.append(StoreOutcome("tables", .restored, detail, timeMs: timesMs.values.min()))
    }
    let covered = expected.map { Set($0.recoveryIDs.keys) } ?? Set(recovered.map(\.table) + required)
    let others = (expected?.tables ?? checkpoint?.tables ?? []).filter { !covered.contains($0) }.map { name in
      chosen.first { $0.table == name }.map { "\(name) (comes back as of \($0.latest))" } ?? name
    }
    if others.isEmpty, !outcomes.isEmpty { return outcomes }
    let names = others.isEmpty ? "any table" : others.joined(separator: ", ")
    return outcomes + [StoreOutcome("tables", .notCovered, "no point-in-time recovery for \(names)")]
  }

  private func missingTables(_ required: [String]) -> [String] {
    if let expected {
      let ids = Set(chosen.filter { !$0.isBackup }.compactMap(\.tableID))
      return expected.recoveryIDs.filter { !ids.contains($0.value) }.keys.sorted()
    }
    let ids = Set(copies.map(\.id))
    return required.filter { name in !copies.contains { $0.table == name && !$0.isBackup } }
      + (checkpoint?.archives ?? []).filter { !ids.contains($0.text) }.map { "archives/\($0.text)" }
  }

  /// - Parameter dataFlag: what a printed command needs to reach the cluster.
  func backups(dataFlag: String) throws -> [StoreOutcome] {
    var failures = try archive.damagedBackups().map { "\($0) is damaged, or its key ring is missing" }
    for lost in expected?.backups(ofType: "USER", missingFrom: copies) ?? [] {
      let delete = "gantry backup delete --backup \(lost.arn)\(dataFlag)"
      failures.append("the archive lacks \(lost.name) (put it back, or run: \(delete))")
    }
    let backups = copies.filter(\.isBackup)
    var items = 0
    for copy in backups {
      do { try read(copy) { _ in items += 1 } } catch { failures.append("\(copy.id) of \(copy.table): \(error)") }
    }
    guard failures.isEmpty else { return [failed("backups", failures)] }
    // Nobody can delete these, so a failure would hide all others for 35 days.
    let lost = (expected?.backups(ofType: "SYSTEM", missingFrom: copies) ?? []).map {
      StoreOutcome("backups", .notCovered, "the archive has lost \($0.name)")
    }
    if backups.isEmpty { return lost }
    return [StoreOutcome("backups", .restored, "backups \(backups.count), items \(items)")] + lost
  }

  /// - Parameter ring: the archived one.
  func users(sealedBy ring: KeyRing?) throws -> StoreOutcome {
    let users = try ArchivedUsers(in: archive)
    guard users.damagedObjects.isEmpty else { return failed("users", users.damagedObjects.map { "\($0) is damaged" }) }
    let records = users.records.filter { !$0.bytes.isEmpty }
    if records.isEmpty { return StoreOutcome("users", copies.isEmpty ? .notCovered : .failed, "the archive has none") }
    guard let ring else {
      return StoreOutcome("users", .notCovered, "their records are intact, but the archive lacks users.keyring")
    }
    let policies = AccessControl.policiesOfRecord(key: ring.key(for:))
    let opened = records.count { policies($0) != nil }
    guard opened > 0 else { return failed("users", ["the archived key ring does not open them"]) }
    let rest = opened < records.count ? "; \(records.count - opened) more need the key ring of an earlier cluster" : ""
    return StoreOutcome("users", .restored, "users, roles and access keys \(opened)\(rest)")
  }

  /// Returns the time up to which the copy has every write.
  @discardableResult
  func read(_ copy: ArchivedCopy, _ visit: (EncodedItem) throws -> Void) throws -> Int {
    let moment =
      copy.isBackup ? nil : try archive.moment(of: ArchiveID(copy.id), atMs: UInt64(copy.latest.milliseconds))
    let point = try moment?.point ?? archive.point(ofBackup: copy.id)
    let items = archive.items(at: point)
    var count = 0
    while let item = try items.next() {
      try visit(item)
      count += 1
      if ticker.isDue() {
        Terminal.note("\(copy.table): \(count) of about \(max(count, Int(point.itemCountHint))) items")
      }
    }
    return Int(moment?.reachedMs ?? point.timeMs)
  }

  private func failed(_ store: String, _ failures: [String]) -> StoreOutcome {
    let more = failures.count > Self.failuresShown ? ["and \(failures.count - Self.failuresShown) more"] : []
    return StoreOutcome(store, .failed, (Array(failures.prefix(Self.failuresShown)) + more).joined(separator: "; "))
  }
}
