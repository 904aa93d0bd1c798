internal import Archive
internal import Catalog
internal import Coordinator
internal import Jobs

/// With `backup: true`, gives recovery to new replicas of global tables. Nodes make those, so no request passes a
/// coordinator of this region.
struct ReplicaRecoveryJob: JobKind {
  let archive: Archive
  /// When this coordinator started.
  let startedAtMs: UInt64

  var name: String { "replica-recovery" }

  func isDue(after last: JobRecord?, in catalog: Catalog, atMs: UInt64) -> Bool {
    let marks = RecoveryMarks(catalog: catalog)
    return marks.sinceMs == nil || !marks.newReplicas.isEmpty
  }

  /// After a refused change, the job is due again.
  func run(_ job: CoordinatorJob) throws {
    let before = RecoveryMarks(catalog: try job.freshCatalog())
    guard before.sinceMs != nil else {
      _ = try job.call(.putRecords(before.beginning(atMs: startedAtMs)))
      return
    }
    let archived = try archive.tables()
    let marks = RecoveryMarks(catalog: try job.freshCatalog())
    let calls = marks.newReplicas.map { (table: Table) -> Call in
      if replacesLostReplica(table, in: marks.catalog, archived) { return .putRecords(marks.exempting(table)) }
      var definition = table.definition
      definition.pointInTimeRecovery = PointInTimeRecovery(
        enabledAtMs: job.wallTimeMs, days: ContinuousBackups.daysDefault)
      return .alterTable(TableAlteration(of: table, to: definition, atMs: job.wallTimeMs))
    }
    _ = try job.calls(calls)
  }

  /// A restore or a salvage gives such a table its former settings. A new copy in the archive would hide them.
  private func replacesLostReplica(_ table: Table, in catalog: Catalog, _ archived: [ArchivedTable]) -> Bool {
    if catalog.table(setAsideFor: table.uniqueID) != nil { return true }
    let namesakes = archived.filter { $0.table.name == table.name }
    guard let newest = namesakes.max(by: { $0.latestMs < $1.latestMs }) else { return false }
    return newest.state == .live && newest.table.uniqueID != table.uniqueID
  }
}
