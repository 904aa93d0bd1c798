internal import Archive
internal import Catalog
internal import DataAPI
package import Environment
internal import Items
internal import Jobs
internal import Messages
internal import TableAPI

/// The answer of `ListArchivedTables`: what each table can be restored from, or what proves that it was deleted.
package struct ArchiveListing: Sendable {
  private let tables: [ArchivedTable]
  private let backups: [Backup]
  private let checkpoints: [RegionCheckpoint]
  /// The times at which tables with backups were deleted, by their names.
  private var deletions: [String: UInt64] = [:]
  private let damaged: [String]
  private let hasUsers: Bool
  /// Nil if they cannot be read. That must not hide the tables.
  private let erasures: [String]?
  /// The time that all tables can be restored to in place of the one asked for.
  private let commonMs: UInt64?

  /// Blocks.
  init(_ archive: Archive, atMs: UInt64) throws {
    checkpoints = try archive.checkpoints()
    tables = try archive.tables()
    backups = try archive.backups()
    damaged = try archive.damagedBackups() + archive.damagedArchives()
    hasUsers = try !ArchivedUsers(in: archive).records.isEmpty
    erasures = try? archive.erasures()
    commonMs = try? archive.commonTime(of: tables, atMs: atMs)
    for name in Set(backups.map(\.table.name)) { deletions[name] = try archive.deletionMs(of: name, by: checkpoints) }
  }

  /// The members `Archives` and `Backups` of the answer, read without a cluster. Blocks.
  package static func copies(in store: any ObjectStore, of region: String) throws -> [UInt8] {
    let listing = try ArchiveListing(Archive(store), atMs: UInt64(Int64.max))
    return JSONWriter.answer { listing.writeCopies(in: region, nil, &$0) }
  }

  func answer(_ service: Service) -> [UInt8] {
    JSONWriter.answer { writer in
      writeCopies(in: service.region, service.target.catalog, &writer)
      writer.structures("DamagedBackups", damaged) { $1.member("Id", $0) }
      writer.flag("HasUsers", hasUsers)
      writer.structures("Erasures", erasures ?? []) { $1.member("Entry", $0) }
      writer.flag("LacksErasures", erasures == nil)
      writer.moment("CommonTime", commonMs == UInt64(Int64.max) ? nil : commonMs)
      writer.structures("LastTables", checkpoints.first?.tables ?? []) { $1.member("TableName", $0) }
      writer.structures("OtherRegions", service.otherRegions) { region, writer in
        writer.member("RegionName", region)
        writer.structures("Masked", masked(in: region, service.target.catalog)) { $1.member("TableName", $0) }
      }
    }
  }

  private func writeCopies(in region: String, _ catalog: Catalog?, _ writer: inout JSONWriter) {
    writer.structures("Archives", tables) { archived, writer in
      writer.member("Id", archived.id.text)
      writer.flag("SwitchedOff", archived.state == .switchedOff)
      writer.flag("Deleted", archived.state == .dropped)
      writer.moment("Earliest", archived.earliestMs)
      writer.moment("Latest", archived.latestMs)
      writer.moment("Checkpoint", archived.commonMs(by: checkpoints))
      writer.moment("ExpiryChanged", archived.table.definition.details.timeToLiveChangedAtMs)
      write(archived.table, in: region, catalog, &writer)
    }
    writer.structures("Backups", backups) { backup, writer in
      writer.member("Id", backup.id)
      writer.flag("Deleted", backup.kind == .system)
      writer.moment("Earliest", backup.createdAtMs)
      writer.moment("Latest", backup.createdAtMs)
      writer.moment("TableDeleted", deletions[backup.table.name].flatMap { $0 > backup.createdAtMs ? $0 : nil })
      write(backup.table, in: region, catalog, &writer)
    }
  }

  private func masked(in region: String, _ catalog: Catalog) -> [String] {
    catalog.residencies.filter { $0.residency.rule(for: region) != nil }.map(\.table)
      + (tables.map(\.table) + backups.map(\.table)).filter { $0.residency?.rule(for: region) != nil }.map(\.name)
  }

  private func write(_ table: Table, in region: String, _ catalog: Catalog?, _ writer: inout JSONWriter) {
    writer.member("TableName", table.name)
    writer.member("TableId", TableIdentity.text(of: table.shownID, in: region))
    writer.flag("Masked", table.residency?.rule(for: region) != nil)
    let present = catalog?.table(named: table.name)?.definition.details.policies
    writer.flag("LacksPolicies", present?.isEmpty == true && !table.currentPolicies.isEmpty)
    writer.structures("Replicas", table.replicatedTo.filter { $0 != StrongQuorum.name }) {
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
