package import Items

/// Something in a region's archive that a table can be restored from, or that proves its deletion.
package struct ArchivedCopy: Equatable, Sendable {
  package var region: String
  package var table: String
  package var id: String
  package var isBackup: Bool = false
  var earliest: BackupTime
  package var latest: BackupTime
  /// The table was deleted at `latest`.
  var isDeleted: Bool = false
  /// Recovery was switched off at `latest`. Nothing tells what became of the table.
  var isSwitchedOff: Bool = false
  /// A residency rule withholds attributes from its region.
  var isMasked: Bool = false
  /// The other regions that had the table.
  var replicas: [String] = []
  /// The `TableId` that the table had here, and those that it had there.
  package var tableID: String?
  var replicaIDs: [String] = []
  /// `latest` is a checkpoint: the other tables of its cluster end at the same moment.
  var endsAtCheckpoint = false
  /// A table of this name exists, and has none of this copy's resource policies.
  var lacksPolicies = false
  /// When the table was deleted after this backup.
  var tableDeleted: BackupTime?
  /// When time to live was switched on or off last.
  var expiryChanged: BackupTime?

  /// - Parameter listing: the answer of `ListArchivedTables`.
  package static func all(in listing: JSONValue, of region: String) -> [ArchivedCopy] {
    [("Archives", false), ("Backups", true)].flatMap { name, isBackup in
      (listing.member(name)?.elements ?? []).compactMap { (entry: JSONValue) -> ArchivedCopy? in
        guard let table: String = entry["TableName"]?.text, let id: String = entry["Id"]?.text,
          let earliest: BackupTime = BackupTime(seconds: entry["Earliest"]?.double),
          let latest: BackupTime = BackupTime(seconds: (entry["Checkpoint"] ?? entry["Latest"])?.double)
        else { return nil }
        return ArchivedCopy(
          region: region, table: table, id: id, isBackup: isBackup, earliest: earliest, latest: latest,
          isDeleted: entry["Deleted"]?.bool == true, isSwitchedOff: entry["SwitchedOff"]?.bool == true,
          isMasked: entry["Masked"]?.bool == true,
          replicas: entry["Replicas"]?.elements?.compactMap { $0["RegionName"]?.text } ?? [],
          tableID: entry["TableId"]?.text,
          replicaIDs: entry["Replicas"]?.elements?.compactMap { $0["TableId"]?.text } ?? [],
          endsAtCheckpoint: entry["Checkpoint"] != nil, lacksPolicies: entry["LacksPolicies"]?.bool == true,
          tableDeleted: BackupTime(seconds: entry["TableDeleted"]?.double),
          expiryChanged: BackupTime(seconds: entry["ExpiryChanged"]?.double))
      }
    }
  }

  /// What to restore so that the cluster is as it was at `time`, or at its end.
  ///
  /// A table with replicas is restored once, from the newest copy that lacks nothing. That region fills the others.
  static func choose(among copies: [ArchivedCopy], at time: BackupTime?) -> [ArchivedCopy] {
    let newest: [ArchivedCopy] = Dictionary(grouping: copies) { [$0.region, $0.table] }.values.compactMap {
      Self.newest(of: $0, at: time)
    }
    var chosen: [ArchivedCopy] = []
    for copy in newest.filter({ !$0.isDeleted }).sorted(by: isBetter)
    where !chosen.contains(where: { $0.table == copy.table && $0.isReplica(of: copy) }) {
      chosen.append(copy)
    }
    return chosen.sorted { ($0.table, $0.region) < ($1.table, $1.region) }
  }

  /// The last that the copies of one table tell of it up to `time`.
  static func newest(of copies: [ArchivedCopy], at time: BackupTime?) -> ArchivedCopy? {
    let seen = copies.compactMap { $0.seen(at: time) }
    // A backup from just after the checkpoint would not fit the other tables.
    let common = seen.filter(\.endsAtCheckpoint).map(\.tableID)
    return seen.filter { !$0.isBackup || $0.isDeleted || !common.contains($0.tableID) }.max {
      ($0.latest, $0.weight) < ($1.latest, $1.weight)
    }
  }

  /// Decides between copies of the same time.
  private var weight: Int { isDeleted ? 2 : isBackup ? 0 : 1 }

  private static func isBetter(_ left: ArchivedCopy, _ right: ArchivedCopy) -> Bool {
    left.isMasked != right.isMasked ? right.isMasked : (right.latest, left.region) < (left.latest, right.region)
  }

  func isReplica(of other: ArchivedCopy) -> Bool {
    replicas.contains(other.region) || other.replicas.contains(region)
  }

  /// Nil if it tells nothing of that time.
  private func seen(at time: BackupTime?) -> ArchivedCopy? {
    var copy: ArchivedCopy = self
    if let tableDeleted, tableDeleted <= time ?? tableDeleted {
      copy.latest = tableDeleted
      copy.isDeleted = true
      return copy
    }
    guard let time, time < latest else { return isSwitchedOff ? nil : self }
    guard earliest <= time else { return nil }
    (copy.latest, copy.isDeleted) = (time, false)
    return copy
  }
}
