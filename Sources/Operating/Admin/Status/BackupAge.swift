internal import Items

/// How much of a table the archive could bring back.
package struct BackupAge: Sendable {
  /// `starting` until a first moment is stored.
  enum Recovery: String { case off, starting, on }

  package var region: String
  package var table: String
  var recovery = Recovery.off
  /// Of the newest moment that the recovery can restore.
  var restorableAgeMs: Int?
  var backupAgeMs: Int?
  /// The age of the oldest thing that waits for the archive.
  var lagMs = 0
  var isStalled = false
  /// False in a stand-in for DynamoDB Local, where nobody misses a backup.
  var isWanted = true
  var showsEncryption = false
  var hasPolicy = false

  static let backupDaysMax = 7
  static let header = ["TABLE", "REGION", "RECOVERY", "NEWEST MOMENT", "NEWEST BACKUP", "ARCHIVE BEHIND"]

  package var isMissing: Bool { recovery != .on && backupAgeMs == nil }
  var isOld: Bool { isWanted && recovery != .on && backupAgeMs ?? 0 > Self.backupDaysMax * 86_400_000 }
  var severity: Severity { isStalled ? .problem : isWanted && isMissing || isOld ? .warning : .ok }

  /// - Parameter reports: of the region's nodes. The one with the newest catalog names the tables.
  static func all(in region: String, _ reports: [NodeReport]) -> [BackupAge] {
    func rank(_ report: NodeReport) -> (UInt64, Int, UInt64) {
      let replica = report.groups.first { $0.id == 0 }?.replica
      return (replica?.term ?? 0, replica?.role == "leader" ? 1 : 0, replica?.appliedIndex ?? 0)
    }
    let lags = Dictionary(grouping: reports.flatMap { $0.json["archiveLags"]?.elements ?? [] }) { $0["id"]?.integer }
    let tables = reports.filter { $0.json["backups"] != nil }.max { rank($0) < rank($1) }?.json["backups"]?.elements
    return (tables ?? []).map { table in
      let own = lags[table["id"]?.integer] ?? []
      return BackupAge(
        region: region, table: table["table"]?.text ?? "",
        recovery: table["recovery"]?.text.flatMap(Recovery.init) ?? .off,
        restorableAgeMs: table["restorableAgeMs"]?.integer, backupAgeMs: table["backupAgeMs"]?.integer,
        lagMs: own.compactMap { $0["ageMs"]?.integer }.max() ?? 0,
        isStalled: own.contains { $0["stalled"]?.bool == true },
        showsEncryption: table["showsEncryption"]?.bool == true, hasPolicy: table["hasPolicy"]?.bool == true)
    }
  }

  var row: [String] {
    func ago(_ ms: Int) -> String { ClusterStatus.span(seconds: ms / 1_000) + " ago" }
    return [
      table, region, recovery.rawValue, restorableAgeMs.map(ago) ?? "-", backupAgeMs.map(ago) ?? "none",
      lagMs == 0 ? "-" : ClusterStatus.span(seconds: lagMs / 1_000),
    ]
  }

  var json: JSONValue {
    .members([
      "table": .text(table), "region": .text(region), "recovery": .text(recovery.rawValue),
      "restorableAgeMs": .integer(restorableAgeMs), "backupAgeMs": .integer(backupAgeMs), "lagMs": .integer(lagMs),
      "severity": .text(severity.rawValue),
    ])
  }
}
