import Archive
import Catalog
import Coordinator
import Environment
import Messages
import Node

/// Writes to a table of its own, makes backups of it, and restores them and moments of its period. In the end it drops the
/// table, lets objects expire, and restores every backup again. In one run of three the table's recovery is off.
final class BackupClients: SimulationCheck {
  private let cluster: SimulatedCluster
  private var random: SeededRandom
  private var definition: TableDefinition = SimulatedTable.definition
  private var table: TableID?
  private var chains: [WriteChain] = []
  private var restores: RestoreJudge?
  /// Backups that were available, with the items that they had then.
  private var backups: [(id: String, state: WriteChain.State)] = []
  private var isRunning: Bool = true
  /// What the client waits for; nil if nothing.
  private var awaited: String?

  init(_ region: SimulatedRegion, seed: UInt64) {
    cluster = region.cluster
    random = SeededRandom(seed: seed)
    definition.name = "archived"
    if random.chance(2, in: 3) { definition.pointInTimeRecovery = PointInTimeRecovery(enabledAtMs: 0, days: 1) }
    // The archive needs the images that such a stream leaves out.
    if random.chance(1, in: 3) { definition.stream = .keysOnly }
  }

  // MARK: Check

  func begin() {
    awaited = "its table"
    let create: Call = .createTable(definition, createdAtMs: 0, uniqueID: [UInt8](repeating: 0xBA, count: 16))
    repeating(create) { [self] _, catalog in
      guard let made: Table = catalog.table(named: definition.name), made.status == .active else { return false }
      table = made.id
      chains = ["a", "b"].map { WriteChain($0, cluster, table: made.id, seed: random.next()) }
      restores = RestoreJudge(cluster, chains: chains, seed: random.next())
      for chain: WriteChain in chains where isRunning { chain.next() }
      pause()
      return true
    }
  }

  func stop() {
    isRunning = false
    for chain: WriteChain in chains { chain.isRunning = false }
  }

  var isIdle: Bool { awaited == nil && !chains.contains(where: \.isBusy) }

  func finish() {
    guard isIdle else { return }
    guard definition.pointInTimeRecovery != nil, let table: TableID = table else { return drop() }
    awaited = "a period that reaches the present"
    let askedAtMs: UInt64 = cluster.wallTimesMs.newest + 2_000
    repeating(.procedure(AskArchive(table: table, wait: .stored))) { [self] outcome, catalog in
      guard case .archive(let period?) = outcome, period.latestMs > askedAtMs,
        let id: ArchiveID = catalog.table(table)?.archive?.id
      else { return false }
      restores?.check(period, of: id)
      expire(afterMs: 86_400_000 - 10_000, catalog)
      restores?.check(ArchivePeriod(earliestMs: max(period.earliestMs, askedAtMs), latestMs: period.latestMs), of: id)
      drop()
      return true
    }
  }

  func judge() -> [Violation] {
    (restores?.violations ?? [])
      + (awaited.map { [Violation(.liveness, "the client of backups still waits for \($0)")] } ?? [])
  }

  // MARK: Under faults

  private func pause() {
    awaited = nil
    cluster.schedule(after: .milliseconds(random.below(6_000))) { [self] in
      guard isRunning, let table: TableID = table else { return }
      if definition.pointInTimeRecovery == nil || random.chance(1, in: 3) { backUp(table) } else { lookBack(table) }
    }
  }

  private func lookBack(_ table: TableID) {
    awaited = "a period"
    let wait: ArchiveWait = random.chance(1, in: 2) ? .nothing : .stored
    let before: ArchiveID? = knownArchive(of: table)
    repeating(.procedure(AskArchive(table: table, wait: wait))) { [self] outcome, _ in
      if case .archive(let period?) = outcome, let before { restores?.check(period, of: before) }
      pause()
      return true
    }
  }

  private func knownArchive(of table: TableID) -> ArchiveID? {
    cluster.nodeIDs.lazy.compactMap { [cluster] in cluster.node($0)?.catalog?.table(table)?.archive?.id }.first
  }

  private func backUp(_ table: TableID) {
    awaited = "a backup"
    let atMs: UInt64 = cluster.wallTimesMs.newest
    let id: String = Backup.id(createdAtMs: atMs, random: UInt32(backups.count))
    let done: [Int] = chains.map(\.doneCount)
    repeating(.changeBackups(.create(id: id, name: "copy", table: table, atMs: atMs))) { [self] _, catalog in
      guard catalog.backup(id)?.status == .available else { return false }
      check(id, zip(done, chains).map { $0...$1.sentCount })
      pause()
      return true
    }
  }

  private func check(_ id: String, _ bounds: RestoreJudge.Bounds) {
    guard let restores: RestoreJudge = restores else { return }
    restores.read("a backup") { archive in
      backups.append((id, try restores.check("a backup", archive.point(ofBackup: id), bounds, in: archive)))
    }
  }

  // MARK: The end

  private func drop() {
    awaited = "the drop"
    repeating(.deleteTable(name: definition.name)) { [self] _, catalog in
      guard catalog.table(named: definition.name) == nil else { return false }
      let left: [Backup] = catalog.backups.filter { $0.kind == .system && $0.status == .available }
      if left.count != (definition.pointInTimeRecovery == nil ? 0 : 1) {
        restores?.violate("the drop leaves \(left.count) system backups")
      }
      for backup: Backup in left { check(backup.id, chains.map { $0.sentCount...$0.sentCount }) }
      expire(afterMs: 3 * 86_400_000, catalog)
      restoreAgain()
      awaited = nil
      return true
    }
  }

  private func expire(afterMs: UInt64, _ catalog: Catalog) {
    restores?.read("what can expire") {
      _ = try $0.expire(nowMs: cluster.wallTimesMs.oldest + afterMs, catalog: catalog, graceMs: 0)
    }
  }

  private func restoreAgain() {
    guard let restores: RestoreJudge = restores else { return }
    for (id, state) in backups {
      restores.read("a backup after the expiry") { archive in
        let bounds: RestoreJudge.Bounds = chains.map { 0...$0.sentCount }
        if try restores.check("a backup", archive.point(ofBackup: id), bounds, in: archive) != state {
          restores.violate("a backup has changed")
        }
      }
    }
  }

  private func repeating(_ call: Call, until isDone: @escaping (CallOutcome, Catalog) -> Bool) {
    cluster.repeating(call, via: { [self] in random.index(cluster.options.coordinators) }, until: isDone)
  }
}
