internal import Admin
internal import Client
internal import Items

/// Finds what a region lacks after its tables were restored.
struct RecoveryGaps {
  let survey: RegionSurvey
  let region: String
  let listing: JSONValue
  let time: BackupTime?

  func add(to report: inout RecoveryReport) async {
    let own = report.tables.filter { $0.copy.region == region }
    var unknown: [String] = []
    for name in listing["LastTables"]?.elements?.compactMap({ $0["TableName"]?.text }) ?? []
    where !(survey.copies + own.map(\.copy)).contains(where: { $0.table == name && $0.region == region }) {
      if (try? await survey.client(region).client.tableStatus(name)) == nil { unknown.append(name) }
    }
    unknown.removeAll { $0.hasPrefix(ReplicaRecovery.holderPrefix) }
    if !survey.copies.contains(where: { $0.region == region }) {
      report.missing.append("The archive of \(region) is empty, so only global tables can come back there.")
    }
    report.miss(unknown, in: region, "NOT restored: the archive has neither recovery nor a backup for it.")
    report.miss(
      survey.copies.filter { $0.lacksPolicies && survey.copy(of: $0.table, in: region) == $0 }.map(\.table), in: region,
      "it exists without the resource policies that it has in the archive. Put them again if they still apply.")
    addRefills(among: own, &report)
    let restored = report.tables.filter(\.isRestored).map(\.copy)
    report.miss(
      restored.filter { $0.isBackup && $0.region == region }.map(\.table), in: region,
      "items and policies are those of its backup. Later changes are missing, also its part of later transactions.")
    await addExpiries(of: restored.filter { $0.region == region }, &report)
    addUnsentWrites(of: restored, &report)
    addMoments(of: restored.filter { !$0.isBackup && ($0.region == region || $0.replicas.contains(region)) }, &report)
  }

  private func addExpiries(of restored: [ArchivedCopy], _ report: inout RecoveryReport) async {
    let calls = TableCalls(client: survey.client(region).client)
    for copy in restored {
      guard let changed = copy.expiryChanged, changed > copy.latest else { continue }
      var state: String
      do {
        let attribute = try await calls.expiry(of: copy.table)
        state = attribute.map { "Items expire by '\($0)' again" } ?? "Expiry is off"
      } catch {
        state = "The result is not known: \(error)"
      }
      report.miss([copy.table], in: region, "the change of its time to live at \(changed) is undone. \(state).")
    }
  }

  private func addRefills(among tables: [RecoveryReport.Table], _ report: inout RecoveryReport) {
    let sources = tables.compactMap { table in table.refillSource.flatMap { survey.table(table.copy.table, in: $0) } }
    let present = "it shows the other region's present items, not the moment of the restored tables."
    report.miss(sources.filter(\.isStrong).map(\.name), in: region, "\(present) No acknowledged write is lost.")
    report.miss(
      sources.filter { !$0.isStrong }.map(\.name), in: region,
      "\(present) Writes that this region had not sent are missing; with recovery, `gantry backup restore --time` "
        + "finds them.")
  }

  /// A global table comes from the archive of one region. Those of the others may hold writes that it never got.
  private func addUnsentWrites(of restored: [ArchivedCopy], _ report: inout RecoveryReport) {
    for source in restored where source.replicas.contains(region) {
      guard let own = survey.copy(of: source.table, in: region, at: time), !own.isBackup else { continue }
      let command = report.addressed(
        "gantry backup restore --region \(region) --table \(own.table) --time \(own.latest.exact) --to \(own.table).unsent"
      )
      report.miss(
        [own.table], in: region,
        "it has the items of \(source.region). Any writes that this region had not sent there are missing. To compare: "
          + "`\(command)`")
    }
  }

  private func addMoments(of restored: [ArchivedCopy], _ report: inout RecoveryReport) {
    let times = restored.compactMap { survey.copy(of: $0.table, in: $0.region, at: time)?.latest }
    let isCommon = Set(times.map(\.milliseconds)).count == 1 && Set(restored.map(\.region)).count == 1
    guard restored.count > 1, !isCommon || time != nil && listing["CommonTime"] == nil else { return }
    report.miss(
      restored.map(\.table), in: region,
      "the archive proves no common moment, so transactions of the last seconds may be incomplete. If clients wrote "
        + "until the loss, restore again with --discard-nodes and a --time ten seconds before it.")
  }
}
