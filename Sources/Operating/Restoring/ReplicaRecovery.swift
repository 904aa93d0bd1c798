internal import Client
internal import Items
internal import OS

/// Brings back the replicas of global tables. Their items come from another region, and their own settings from the archive.
struct ReplicaRecovery {
  /// Begins the name of the empty table that holds a replica's policies until its refill is finished.
  static let holderPrefix = "gantry-refill-"

  let survey: RegionSurvey
  let time: BackupTime?

  /// Refills each table that still lives in another region.
  func refill(_ report: inout RecoveryReport) async {
    let regions = survey.listings.map(\.region).filter { region in !survey.silent.contains { $0.region == region } }
    for name in Set(survey.live.map(\.name)).sorted() {
      for region in regions {
        guard let source = survey.source(of: name, for: region) else { continue }
        let own = survey.table(name, in: region)
        let isLinked = own?.replicas[source.region] != nil && source.replicas[region] != "CREATION_FAILED"
        if let own, isLinked, own.isServing, await !lacksSettings(own) { continue }
        var outcome = RecoveryReport.Outcome.refilled(from: source.region)
        do {
          let refill = ReplicaRefill(table: name, source: survey.client(source.region))
          if !isLinked { try await replace(in: region, from: source, refill) }
          try await finish(refill, in: region, &report)
        } catch {
          outcome = .failed("\(error)")
        }
        let copy = ArchivedCopy(region: region, table: name, id: "", earliest: .now, latest: .now)
        report.tables.append(RecoveryReport.Table(copy: copy, outcome: outcome))
      }
    }
  }

  /// Waits until each restored table has filled its replicas.
  func spread(_ report: inout RecoveryReport) async {
    for (place, table) in report.tables.enumerated() where table.isRestored && !table.copy.replicas.isEmpty {
      let refill = ReplicaRefill(table: table.copy.table, source: survey.client(table.copy.region))
      do {
        for region in table.copy.replicas {
          if try await refill.source.client.replicaStatus(refill.table, in: region) == nil {
            report.miss([refill.table], in: region, "this replica is NOT restored.")
          } else {
            try await finish(refill, in: region, &report)
          }
        }
      } catch {
        report.tables[place].outcome = .failed("\(error)")
      }
    }
  }

  /// Whether a restore was interrupted after it had ordered this replica.
  private func lacksSettings(_ table: RegionSurvey.LiveTable) async -> Bool {
    if survey.table(Self.holderPrefix + (table.id ?? ""), in: table.region) != nil { return true }
    // After the loss of all regions, the table has a new id and no holder. Its recovery returns with its settings.
    guard survey.copy(of: table.name, in: table.region, at: time)?.isBackup == false,
      !survey.copies.contains(where: { $0.region == table.region && $0.tableID == table.id && !$0.isBackup })
    else { return false }
    return (try? await survey.client(table.region).recovery(of: table.name)) == nil
  }

  private func replace(in region: String, from source: RegionSurvey.LiveTable, _ refill: ReplicaRefill) async throws {
    guard try await survey.client(region).client.tableStatus(source.name) == nil else {
      throw CommandError(
        "it is split: \(source.region) has a table of this name too, and the two do not replicate. Copy what you need "
          + "from one of them, delete that one, and repeat the command. If it lists a replica in \(region), remove that first"
      )
    }
    guard !survey.isMasked(source) else {
      throw CommandError(
        "it lives on in \(source.region), but without the attributes that a residency rule withholds. To restore it from "
          + "the archive, save that table with `gantry copy`, remove its replica in \(region), delete it, and repeat the command"
      )
    }
    refill.source.progress("refilling \(source.name) in \(region) from \(source.region)")
    if let copy = survey.copy(of: source.name, in: region, at: time) {
      try await restoreSettings(of: copy, beforeRefill: true)
    }
    try await refill.remove(region)
    try await refill.add(survey.client(region))
  }

  private func finish(_ refill: ReplicaRefill, in region: String, _ report: inout RecoveryReport) async throws {
    try await refill.wait(for: survey.client(region))
    guard let copy = survey.copy(of: refill.table, in: region, at: time) else {
      return report.miss(
        [refill.table], in: region,
        "no archived settings were found for this replica. Set its table and stream policies, tags, recovery and "
          + "deletion protection again.")
    }
    try await restoreSettings(of: copy, beforeRefill: false)
  }

  private func restoreSettings(of copy: ArchivedCopy, beforeRefill: Bool) async throws(CallError) {
    _ = try await survey.client(copy.region).call(
      "RestoreArchivedTable", of: .gantry,
      [
        copy.isBackup ? "Backup" : "Archive": .text(copy.id), "Time": copy.latest.seconds, "SettingsOnly": .bool(true),
        "BeforeRefill": .bool(beforeRefill),
      ])
  }
}
