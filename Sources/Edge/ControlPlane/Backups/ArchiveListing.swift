internal import Archive
internal import Catalog
internal import Edge
internal import Items
internal import Jobs
internal import Messages

/// The answer of `ListArchivedTables`: what each table can be restored from, or what proves that it was deleted.
struct ArchiveListing: Sendable {
  private let tables: [ArchivedTable]
  private let backups: [Backup]
  private let checkpoints: [RegionCheckpoint]
  private let damaged: [String]
  private let hasUsers: Bool
  /// The time that all tables can be restored to in place of the one asked for.
  private let commonMs: UInt64?

  /// Blocks.
  init(_ archive: Archive, atMs: UInt64) throws {
    checkpoints = try archive.checkpoints()
    tables = try archive.tables()
    backups = try archive.backups()
    damaged = try archive.damagedBackups() + archive.damagedArchives()
    hasUsers = try !ArchivedUsers(in: archive).records.isEmpty
    commonMs = try? archive.commonTime(of: tables, atMs: atMs)
  }

  func answer(_ service: Service) -> [UInt8] {
    JSONWriter.answer { writer in
      writer.structures("Archives", tables) { archived, writer in
        writer.member("Id", archived.id.text)
        writer.flag("SwitchedOff", archived.state == .switchedOff)
        writer.flag("Deleted", archived.state == .dropped)
        writer.moment("Earliest", archived.earliestMs)
        writer.moment("Latest", archived.latestMs)
        writer.moment("Checkpoint", archived.commonMs(by: checkpoints))
        write(archived.table, service, &writer)
      }
      writer.structures("Backups", backups) { backup, writer in
        writer.member("Id", backup.id)
        writer.flag("Deleted", backup.kind == .system)
        writer.moment("Earliest", backup.createdAtMs)
        writer.moment("Latest", backup.createdAtMs)
        write(backup.table, service, &writer)
      }
      writer.structures("DamagedBackups", damaged) { $1.member("Id", $0) }
      writer.flag("HasUsers", hasUsers)
      writer.moment("CommonTime", commonMs == UInt64(Int64.max) ? nil : commonMs)
      writer.structures("LastTables", checkpoints.first?.tables ?? []) { $1.member("TableName", $0) }
      writer.structures("OtherRegions", service.otherRegions) { region, writer in
        writer.member("RegionName", region)
        writer.structures("Masked", masked(in: region, service.target.catalog)) { $1.member("TableName", $0) }
      }
    }
  }

  private func masked(in region: String, _ catalog: Catalog) -> [String] {
    catalog.residencies.filter { $0.residency.rule(for: region) != nil }.map(\.table)
      + (tables.map(\.table) + backups.map(\.table)).filter { $0.residency?.rule(for: region) != nil }.map(\.name)
  }

  private func write(_ table: Table, _ service: Service, _ writer: inout JSONWriter) {
    writer.member("TableName", table.name)
    writer.member("TableId", TableIdentity.text(of: table.uniqueID, in: service.region))
    writer.flag("Masked", table.residency?.rule(for: service.region) != nil)
    let present = service.target.catalog.table(named: table.name)?.definition.details.policies
    writer.flag("LacksPolicies", present?.isEmpty == true && !table.currentPolicies.isEmpty)
    writer.structures("Replicas", table.replicatedTo) {
      $1.member("RegionName", $0)
      $1.member("TableId", TableIdentity.text(of: table.uniqueID, in: $0))
    }
  }
}

extension JSONWriter {
  mutating func flag(_ name: StaticString, _ value: Bool) {
    key(name)
    bool(value)
  }
}
