internal import Archive
internal import Catalog
internal import Messages

extension Archive {
  /// The times from before a restore of the cluster to which a table can be restored, newest first.
  ///
  /// An archive that never ended, and is not the table's own, belongs to the table of that name in a lost cluster.
  func earlierPeriods(of table: Table, storedAs name: String, nowMs: UInt64) throws -> [(ArchiveID, RestorableTimes)] {
    guard let days = table.definition.pointInTimeRecovery?.days else { return [] }
    let checkpoints = try checkpoints()
    return try tables().filter {
      $0.state == .live && $0.table.name == name && $0.table.definition.key == table.definition.key
        && $0.table.createdAtMs != table.createdAtMs
    }.sorted { $0.latestMs > $1.latestMs }.map { lost in
      let latestMs = max(lost.latestMs, lost.commonMs(by: checkpoints) ?? 0)
      let period = ArchivePeriod(earliestMs: lost.earliestMs, latestMs: latestMs)
      return (lost.id, RestorableTimes(period, PointInTimeRecovery(enabledAtMs: 0, days: days), nowMs: nowMs))
    }
  }
}
