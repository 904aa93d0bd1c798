internal import Archive
internal import Catalog
internal import Coordinator
internal import Edge
internal import Environment
internal import Items
internal import Messages

/// The operations `Gantry_1.*` behind `gantry cluster restore`. They read the archive alone, because the catalog is lost.
enum RegionRecovery {
  /// Every archive of a table and every backup: what a table can be restored from, or proves that it was deleted.
  static func list(_ backups: BackupService, _ exchange: Exchange) throws(APIError) {
    let archive: Archive = try admit(backups, exchange)
    let region: String = exchange.service.region
    exchange.offLoop(
      {
        try listing(
          archive.tables(), archive.backups(), damaged: archive.damagedBackups() + archive.damagedArchives(), in: region
        )
      },
      then: exchange.succeed)
  }

  /// Lists the backups of the archive in the catalog again.
  static func adoptBackups(_ backups: BackupService, _ exchange: Exchange) throws(APIError) {
    let archive: Archive = try admit(backups, exchange)
    exchange.offLoop({ try archive.backups() }, then: { adopt($0[...], count: $0.count, exchange) })
  }

  /// Restores a table under its old name, with all its settings and with new ids.
  static func restore(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange)
    throws(APIError)
  {
    let source: (id: String, isBackup: Bool, atMs: UInt64) = try parse(body)
    let archive: Archive = try admit(backups, exchange)
    exchange.offLoop { () -> (RestorePoint, UInt64) in
      guard !source.isBackup else {
        let point: RestorePoint = try archive.point(ofBackup: source.id)
        return (point, point.timeMs)
      }
      // After a disaster the nearest state is better than a refusal. The answer tells its time.
      let id: ArchiveID = ArchiveID(source.id)
      let moment: ArchivedMoment = try archive.moment(of: id, atMs: min(source.atMs, archive.table(id)?.latestMs ?? 0))
      return (moment.point, moment.reachedMs)
    } then: { point, reachedMs in
      let order: RestoreOrder = RestoreOrder(
        point: point.token, backup: source.isBackup ? source.id : nil, table: point.table.name, shownTimeMs: reachedMs)
      let new: TableDefinition = definition(of: point.table, exchange.service)
      exchange.refreshed { (error: APIError?) in
        if let refusal: APIError = error ?? lostRule(of: point.table, in: new, exchange.service.target.catalog) {
          return exchange.fail(refusal)
        }
        exchange.restore(order, into: new)
      }
    }
  }

  /// Rules come from the settings of the new cluster. Without its rule, a replica would be filled with what was withheld.
  private static func lostRule(of old: Table, in new: TableDefinition, _ catalog: Catalog) -> APIError? {
    let rules: Residency? = catalog.residency(of: old.name)
    for region in new.replicas?.others ?? []
    where old.residency?.rule(for: region)?.isLoosened(by: rules?.rule(for: region)) == true {
      return .validation(
        "The table had a residency rule for \(region) that is now missing or withholds less. Put the rule back into the "
          + "settings, and repeat the restore with new nodes. For a local cluster, add --discard-nodes.")
    }
    return nil
  }

  private static func admit(_ backups: BackupService, _ exchange: Exchange) throws(APIError) -> Archive {
    exchange.declare(table: nil)
    try exchange.authorize()
    guard exchange.service.target.storedName("").isEmpty else {
      throw APIError(.accessDenied, "The archive holds the tables of all access keys. Use the cluster's own key.")
    }
    return try backups.archive()
  }

  private static func parse(_ body: UnsafeBufferPointer<UInt8>) throws(APIError) -> (
    id: String, isBackup: Bool, atMs: UInt64
  ) {
    var (archive, backup, timeMs): (String?, String?, Int64) = (nil, nil, .max)
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "Archive": archive = try reader.readText()
      case "Backup": backup = try reader.readText()
      case "Time": timeMs = try RequestTime.milliseconds(&reader)
      default: try reader.skipValue()
      }
    }
    guard (archive == nil) != (backup == nil), let id: String = archive ?? backup, (1...64).contains(id.utf8.count),
      id.allSatisfy({ $0.isASCII && $0.isHexDigit || $0 == "-" })
    else { throw .validation("Give either Archive or Backup, as ListArchivedTables shows it.") }
    return (id, backup != nil, UInt64(clamping: timeMs))
  }

  private static func definition(of old: Table, _ service: Service) -> TableDefinition {
    var new: TableDefinition = old.definition
    new.indexes.removeAll { old.index(named: $0.name)?.status == .deleting }
    new.pointInTimeRecovery?.enabledAtMs = service.clock.wallTimeMs
    // The new stream has another label.
    new.details.policies.removeAll { $0.stream != nil }
    new.details.fill = nil
    let others: [String] = old.replicatedTo.filter(service.otherRegions.contains)
    let isWhole: Bool = old.residency?.rule(for: service.region) == nil
    new.replicas = others.isEmpty || !isWhole ? nil : ReplicaRegions(own: service.region, others: others)
    return new
  }

  private static func adopt(_ rest: ArraySlice<Backup>, count: Int, _ exchange: Exchange) {
    guard let backup: Backup = rest.first else {
      return exchange.succeed(JSONWriter.answer { $0.whole("Backups", UInt64(count)) })
    }
    exchange.service.target.submit(.changeBackups(.adopt(backup))) { outcome in
      switch outcome {
      case .failed(let failure): exchange.fail(APIError(failure))
      case .catalog(.done): adopt(rest.dropFirst(), count: count, exchange)
      default: adopt(rest.dropFirst(), count: count - 1, exchange)
      }
    }
  }

  private static func listing(_ tables: [ArchivedTable], _ backups: [Backup], damaged: [String], in region: String)
    -> [UInt8]
  {
    func write(_ table: Table, from: UInt64, to: UInt64, isDeleted: Bool, _ writer: inout JSONWriter) {
      writer.member("TableName", table.name)
      writer.moment("Earliest", from)
      writer.moment("Latest", to)
      writer.key("Deleted")
      writer.bool(isDeleted)
      writer.key("Masked")
      writer.bool(table.residency?.rule(for: region) != nil)
      writer.structures("Replicas", table.replicatedTo) { $1.member("RegionName", $0) }
    }
    return JSONWriter.answer { writer in
      writer.structures("Archives", tables) {
        $1.member("Id", $0.id.text)
        $1.key("SwitchedOff")
        $1.bool($0.state == .switchedOff)
        write($0.table, from: $0.earliestMs, to: $0.latestMs, isDeleted: $0.state == .dropped, &$1)
      }
      writer.structures("Backups", backups) {
        $1.member("Id", $0.id)
        write($0.table, from: $0.createdAtMs, to: $0.createdAtMs, isDeleted: $0.kind == .system, &$1)
      }
      writer.structures("DamagedBackups", damaged) { $1.member("Id", $0) }
    }
  }
}
