internal import OS
internal import ServiceKit
internal import Topology

/// A problem makes the cluster unhealthy, and a warning does not. The raw values are in the JSON output.
enum Severity: String, CaseIterable {
  case problem, warning, ok
}

/// Backups and certificates. Clients notice nothing of them until it is too late.
extension ClusterStatus {
  private static let tablesShownMax = 20

  /// What needs care, although the cluster may be healthy.
  public var warnings: [String] {
    [
      expiring(.warning),
      tables(where: { $0.isMissing && $0.isWanted }).map {
        "there is no backup of \($0) (gantry backup create, or switch point-in-time recovery on)"
      },
      tables(where: \.isOld).map { "the newest backup of \($0) is over \(BackupAge.backupDaysMax) days old" },
    ].compactMap { $0 } + otherWarnings
  }

  var otherWarnings: [String] { repairWarnings + serviceWarnings + folderHealth.warnings }

  private var repairWarnings: [String] { regions.flatMap { $0.members?.members ?? [] }.compactMap(\.repair) }

  var archiveProblems: [String] {
    let lag = Self.span(seconds: (backups.filter(\.isStalled).map(\.lagMs).max() ?? 0) / 1_000)
    return tables(where: \.isStalled).map {
      ["the archive of \($0) is \(lag) behind (check that it is set and answers)"]
    }
      ?? []
  }

  var certificateProblems: [String] { expiring(.problem).map { [$0] } ?? [] }

  var upkeepText: String {
    var text = ""
    if backups.contains(where: { $0.isWanted || !$0.isMissing || $0.isStalled }) {
      text += "\n" + Self.table(BackupAge.header, backups.prefix(Self.tablesShownMax).map(\.row))
      if backups.count > Self.tablesShownMax { text += "--json lists all \(backups.count) tables.\n" }
    }
    if let postgresBackup { text += "\n\(postgresBackup.text)\n" }
    if !certificates.isEmpty { text += "\n" + Self.table(CertificateExpiry.header, certificates.map(\.row)) }
    return text
  }

  private func tables(where isMeant: (BackupAge) -> Bool) -> String? {
    let names = backups.filter(isMeant).map { regions.count > 1 ? "\($0.table) in \($0.region)" : $0.table }
    return names.isEmpty ? nil : NameList.text(names)
  }

  private func expiring(_ severity: Severity) -> String? {
    let meant = certificates.filter { $0.severity == severity }
    guard let left = meant.map(\.secondsLeft).min() else { return nil }
    let when = left < 0 ? "has expired" : "expires in \(Self.span(seconds: left))"
    let which = meant.count > 1 ? "the first of the certificates" : "the certificate"
    return "\(which) of \(NameList.text(meant.map(\.name))) \(when) (see gantry certificates rotate --help)"
  }

  /// Rounded down, in the largest unit that fits twice.
  static func span(seconds: Int) -> String {
    let (size, unit) = [(86_400, "days"), (3_600, "h"), (60, "min")].first { seconds >= 2 * $0.0 } ?? (1, "s")
    return "\(seconds / size) \(unit)"
  }
}
