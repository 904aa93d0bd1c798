/// A step of the schema, applied once. What was released is never edited: a later step changes it.
struct Migration: Sendable {
  /// Ascending within its family, from 1.
  var version: Int
  var name: String
  var sql: String
  /// A table that may be there already, and then stays as it is: the step is not carried out.
  var table: String?

  /// Steps that belong together: a database has all of a family or none.
  struct Family: Sendable {
    var name: String
    var steps: [Migration]
  }
}

extension Migration.Family {
  /// What every sink needs.
  static let core = Migration.Family(
    name: "core",
    steps: [
      Migration(version: 1, name: "mirror", sql: CoreSchema.mirror),
      Migration(version: 2, name: "audit", sql: CoreSchema.audit, table: AuditTable.name),
      Migration(version: 3, name: "progress", sql: CoreSchema.progress),
      Migration(version: 4, name: "set aside", sql: CoreSchema.setAside),
      Migration(version: 5, name: "first load", sql: CoreSchema.load),
      Migration(version: 6, name: "identity", sql: CoreSchema.identity),
      Migration(version: 7, name: "owners of rows", sql: CoreSchema.owners),
      Migration(version: 8, name: "retries", sql: CoreSchema.retries),
      Migration(version: 9, name: "audit of the user's own", sql: CoreSchema.auditEvents),
      Migration(version: 10, name: "unmapped columns", sql: CoreSchema.unmappedColumns),
      Migration(version: 11, name: "edits by SQL", sql: CoreSchema.edits),
      Migration(version: 12, name: "audit by other programs", sql: AuditSchema.sharing),
    ])

  /// Patients, orders, reports and billing of a radiology department; for mappings that say `schema: radiology`.
  static let radiology = Migration.Family(
    name: "radiology",
    steps: [
      Migration(version: 1, name: "tables", sql: RadiologySchema.tables),
      Migration(version: 2, name: "indexes", sql: RadiologySchema.indexes),
      Migration(version: 3, name: "merges and notices", sql: RadiologySchema.views),
      Migration(version: 4, name: "doubts and entries", sql: DoubtAndEntryViews.all),
    ])

  /// Studies, dose and contrast. It is a family of its own, so that a mapping that does not fill its tables gets no views
  /// that wrongly show no dose.
  static let imaging = Migration.Family(
    name: "imaging",
    steps: [
      Migration(version: 1, name: "tables", sql: ImagingSchema.tables),
      Migration(version: 2, name: "dose", sql: DoseViews.all),
      Migration(version: 3, name: "contrast", sql: ImagingSchema.contrastView),
      Migration(version: 4, name: "fluoroscopy and activity", sql: DoseAuditSchema.columnsAndViews),
      Migration(version: 5, name: "several orders and priors", sql: ImagingOrderViews.all),
    ])

  /// Likewise, a mapping without the alerts gets no view that wrongly shows none.
  static let doseAlerts = Migration.Family(
    name: "dose alerts", steps: [Migration(version: 1, name: "by study", sql: DoseAuditSchema.byStudy)])

  static func needed(by mapping: Mapping) -> [Migration.Family] {
    guard mapping.schema == radiology.name else { return [core] }
    guard ImagingSchema.tableNames.isSubset(of: mapping.tables.map(\.table)) else { return [core, radiology] }
    let hasAlerts = mapping.tables.contains { $0.columns.contains { $0.name == DoseAuditSchema.alertColumn } }
    return [core, radiology, imaging] + (hasAlerts ? [doseAlerts] : [])
  }
}
