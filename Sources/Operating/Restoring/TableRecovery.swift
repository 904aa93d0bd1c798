internal import Client
internal import Items
package import OS

/// Brings the tables, users and backups of the archives into a running cluster. It leaves tables that exist alone, so it can be
/// repeated.
package struct TableRecovery: Sendable {
  /// As many as a coordinator runs at once.
  private static let restoresMax: Int = 4

  /// Nil: as late as possible.
  package var time: BackupTime?
  /// Whether a table without recovery comes back from its newest backup.
  let usesBackups: Bool
  /// False: a region with an empty archive gets only its global tables.
  package var needsArchive = true
  /// What a printed command needs to reach the cluster, with a leading blank.
  package var dataFlag = ""
  /// Whether the lost cluster had `backup: true`. Then only a table that somebody has exempted lacks recovery.
  package var wasBackedUp = false
  /// The lost cluster had no table to restore. The archive may still have users, the audit trail and PostgreSQL.
  package var hadNoTables = false

  package init(time: BackupTime? = nil, usesBackups: Bool = true) {
    self.time = time
    self.usesBackups = usesBackups
  }

  /// - Parameter regions: a client for each region to restore. The other regions only refill global tables.
  package func run(_ regions: [BackupClient]) async throws -> RecoveryReport {
    var report = RecoveryReport(of: self)
    let survey = try await RegionSurvey(regions, at: time)
    if needsArchive, survey.copies.isEmpty { throw Self.noArchive(of: regions.map(\.client.region)) }
    report.silentRegions = survey.silent.map { "\($0.region) (\($0.cause))" }
    for (region, listing) in survey.listings {
      report.damagedBackups += listing["DamagedBackups"]?.elements?.compactMap { $0["Id"]?.text } ?? []
      report.backups += try await survey.client(region).call("AdoptBackups", of: .gantry, [:])["Backups"]?.integer ?? 0
    }
    let replicas = ReplicaRecovery(survey: survey, time: time)
    await replicas.refill(&report)
    let copies = survey.copies.filter { copy in
      !report.tables.contains { $0.copy.table == copy.table && $0.copy.region == copy.region }
    }
    let chosen = choose(among: copies)
    report.omitted = OmittedTable.all(among: copies, chosen: chosen, at: time)
    try await restore(chosen, survey, &report)
    await replicas.spread(&report)
    // Last, so that no user gets at a replica before its policies are back.
    await UserRecovery.run(survey, &report)
    report.tables.sort { ($0.copy.table, $0.copy.region) < ($1.copy.table, $1.copy.region) }
    for (region, listing) in survey.listings {
      await RecoveryGaps(survey: survey, region: region, listing: listing, time: time).add(to: &report)
    }
    return report
  }

  package func choose(among copies: [ArchivedCopy]) -> [ArchivedCopy] {
    ArchivedCopy.choose(among: copies, at: time).filter { usesBackups || !$0.isBackup }
  }

  private func restore(_ chosen: [ArchivedCopy], _ survey: RegionSurvey, _ report: inout RecoveryReport) async throws {
    try await withThrowingTaskGroup(of: RecoveryReport.Table.self) { group in
      for (number, copy) in chosen.enumerated() {
        if number >= Self.restoresMax, let table: RecoveryReport.Table = try await group.next() {
          report.tables.append(table)
        }
        group.addTask { await restore(copy, survey) }
      }
      for try await table in group { report.tables.append(table) }
    }
  }

  /// One table that fails does not stop the others.
  private func restore(_ copy: ArchivedCopy, _ survey: RegionSurvey) async -> RecoveryReport.Table {
    var copy: ArchivedCopy = copy
    let region = survey.client(copy.region)
    let common = BackupTime(seconds: survey.listings.first { $0.region == copy.region }?.answer["CommonTime"]?.double)
    if let common { copy.latest = min(copy.latest, max(common, copy.earliest)) }
    do {
      let status: String? = try await region.client.tableStatus(copy.table)
      guard status == nil || status == "CREATING" else { return RecoveryReport.Table(copy: copy, outcome: .exists) }
      if status == nil {
        if let risk = survey.splitRisk(of: copy) { throw CommandError(risk) }
        region.progress("restoring \(copy.table) as of \(copy.latest)")
        let answer: JSONValue = try await region.call(
          "RestoreArchivedTable", of: .gantry,
          [copy.isBackup ? "Backup" : "Archive": .text(copy.id), "Time": copy.latest.seconds])
        // An idle table is unchanged from its last cut up to the checkpoint.
        if !copy.isBackup, !copy.endsAtCheckpoint || time != nil {
          copy.latest = BackupTime(restoredBy: answer) ?? copy.latest
        }
      }
      let done: RestoreReport = try await region.follow(copy.table, ProgressTicker(everySeconds: 1))
      return RecoveryReport.Table(copy: copy, outcome: .restored(items: done.items ?? 0))
    } catch {
      return RecoveryReport.Table(copy: copy, outcome: .failed("\(error)"))
    }
  }

  package static func noArchive(of regions: [String], at place: String? = nil) -> CommandError {
    CommandError(
      "the archive of \(regions.joined(separator: ", "))\(place.map { " (\($0))" } ?? "") holds no table and no backup; "
        + "nothing was changed. Mount its disk, or correct the setting `archive`. To get only the global tables back, "
        + "add --without-archive")
  }
}
