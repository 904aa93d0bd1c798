internal import Client
internal import Items

/// Brings the tables and backups of the archives into a running cluster. It leaves tables that exist alone, so it can be
/// repeated.
package struct TableRecovery: Sendable {
  /// As many as a coordinator runs at once.
  private static let restoresMax: Int = 4

  /// Nil: as late as possible.
  let time: BackupTime?
  /// Whether a table without recovery comes back from its newest backup.
  let usesBackups: Bool

  package init(time: BackupTime? = nil, usesBackups: Bool = true) {
    self.time = time
    self.usesBackups = usesBackups
  }

  /// - Parameter regions: a client for each.
  package func run(_ regions: [BackupClient]) async throws -> RecoveryReport {
    var report: RecoveryReport = RecoveryReport()
    var copies: [ArchivedCopy] = []
    for region in regions {
      region.progress("reading the archive of \(region.client.region)")
      let listing: JSONValue = try await region.call("ListArchivedTables", of: .gantry, [:])
      copies += ArchivedCopy.all(in: listing, of: region.client.region)
      report.damagedBackups += listing["DamagedBackups"]?.elements?.compactMap { $0["Id"]?.text } ?? []
      report.backups += try await region.call("AdoptBackups", of: .gantry, [:])["Backups"]?.integer ?? 0
    }
    let chosen: [ArchivedCopy] = ArchivedCopy.choose(among: copies, at: time).filter { usesBackups || !$0.isBackup }
    report.omitted = OmittedTable.all(among: copies, chosen: chosen, at: time)
    try await withThrowingTaskGroup(of: RecoveryReport.Table.self) { group in
      for (number, copy) in chosen.enumerated() {
        if number >= Self.restoresMax, let table: RecoveryReport.Table = try await group.next() {
          report.tables.append(table)
        }
        guard let region: BackupClient = regions.first(where: { $0.client.region == copy.region }) else { continue }
        group.addTask { await restore(copy, by: region) }
      }
      for try await table in group { report.tables.append(table) }
    }
    report.tables.sort { ($0.copy.table, $0.copy.region) < ($1.copy.table, $1.copy.region) }
    return report
  }

  /// One table that fails does not stop the others.
  private func restore(_ copy: ArchivedCopy, by region: BackupClient) async -> RecoveryReport.Table {
    var copy: ArchivedCopy = copy
    do {
      let status: String? = try await region.client.tableStatus(copy.table)
      guard status == nil || status == "CREATING" else { return RecoveryReport.Table(copy: copy, outcome: .exists) }
      if status == nil {
        region.progress("restoring \(copy.table) as of \(copy.latest)")
        let answer: JSONValue = try await region.call(
          "RestoreArchivedTable", of: .gantry,
          [copy.isBackup ? "Backup" : "Archive": .text(copy.id), "Time": copy.latest.seconds])
        if !copy.isBackup { copy.latest = BackupTime(restoredBy: answer) ?? copy.latest }
      }
      let done: RestoreReport = try await region.follow(copy.table, ProgressTicker(everySeconds: 1))
      return RecoveryReport.Table(copy: copy, outcome: .restored(items: done.items ?? 0))
    } catch {
      return RecoveryReport.Table(copy: copy, outcome: .failed("\(error)"))
    }
  }
}
