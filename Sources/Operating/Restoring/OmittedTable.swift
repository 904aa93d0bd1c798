/// A table that an archive knows, and that `gantry cluster restore` does not bring back.
package struct OmittedTable: Equatable, Sendable {
  package static let onlyLater: String = "the archive has only later copies of it"

  package let table: String
  package let region: String
  package let reason: String
  /// Whether the reason ends with a command, which does not name the cluster yet.
  let endsWithCommand: Bool

  /// - Parameter chosen: the copies that are restored. Each also fills its replicas.
  package static func all(among copies: [ArchivedCopy], chosen: [ArchivedCopy], at time: BackupTime?) -> [Self] {
    Dictionary(grouping: copies) { [$0.region, $0.table] }.values.compactMap { (own: [ArchivedCopy]) -> OmittedTable? in
      let (table, region): (String, String) = (own[0].table, own[0].region)
      for copy: ArchivedCopy in chosen where copy.table == table {
        if copy.region == region || own.contains(where: copy.isReplica) { return nil }
      }
      let (reason, command) = explain(own, at: time)
      return OmittedTable(
        table: table, region: region, reason: reason + (command ?? ""), endsWithCommand: command != nil)
    }.sorted { ($0.table, $0.region) < ($1.table, $1.region) }
  }

  private static func explain(_ own: [ArchivedCopy], at time: BackupTime?) -> (reason: String, command: String?) {
    let newest: ArchivedCopy? = ArchivedCopy.newest(of: own, at: time)
    if let newest, !newest.isDeleted {
      return ("its newest copy is a backup, and --recovery-only leaves those out", nil)
    }
    let off: BackupTime? = own.filter { $0.isSwitchedOff && $0.latest <= time ?? $0.latest }.map(\.latest).max()
    if let newest, off ?? newest.latest <= newest.latest {
      let cause =
        "it was deleted at \(newest.latest). If it was restored or made again, the new table is not in the archive."
      guard let command = wayBack(own) else { return ("\(cause) It has no backup.", nil) }
      return ("\(cause) For the old one: ", command)
    }
    guard let off else { return (onlyLater, nil) }
    return ("its point-in-time recovery was switched off at \(off), and it has no backup", nil)
  }

  /// The name is another one, because the topology may have made the table anew.
  private static func wayBack(_ own: [ArchivedCopy]) -> String? {
    guard let backup = own.filter(\.isBackup).max(by: { $0.latest < $1.latest }) else { return nil }
    let arn = "arn:aws:dynamodb:\(backup.region):000000000000:table/\(backup.table)/backup/\(backup.id)"
    return "gantry backup restore --region \(backup.region) --backup \(arn) --to \(backup.table).old"
  }
}
