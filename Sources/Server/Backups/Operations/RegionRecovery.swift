internal import Archive
internal import Catalog
internal import Coordinator
internal import DataAPI
internal import Environment
internal import Items
internal import Jobs
internal import Messages
internal import TableAPI

/// The operations `Gantry_1.*` behind `gantry cluster restore`. They read the archive alone, because the catalog is lost.
enum RegionRecovery {
  static func list(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange) throws(APIError)
  {
    let atMs = try Source(body).atMs
    let archive = try admit(backups, exchange)
    exchange.offLoop {
      try ArchiveListing(archive, atMs: atMs)
    } then: { listing in
      exchange.refreshed { error in
        if let error { exchange.fail(error) } else { exchange.succeed(listing.answer(exchange.service)) }
      }
    }
  }

  /// Lists the backups of the archive in the catalog again.
  static func adoptBackups(_ backups: BackupService, _ exchange: Exchange) throws(APIError) {
    let archive: Archive = try admit(backups, exchange)
    exchange.offLoop { () -> [Backup] in
      // This is the first change that a restore makes.
      do { try backups.claimArchive() } catch let error as ObjectStoreError where error.kind == .refused {
        throw APIError.validation("Nothing was restored: \(error)")
      }
      return try archive.backups()
    } then: {
      adopt($0[...], count: $0.count, exchange)
    }
  }

  /// Restores a table under its old name, with the settings of that time and with new ids.
  static func restore(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange)
    throws(APIError)
  {
    let source = try Source(body)
    guard (1...64).contains(source.id.utf8.count), source.id.allSatisfy({ $0.isASCII && $0.isHexDigit || $0 == "-" })
    else { throw .validation("Give either Archive or Backup, as ListArchivedTables shows it.") }
    let archive: Archive = try admit(backups, exchange)
    exchange.offLoop { () -> (RestorePoint, UInt64, Table) in
      guard !source.isBackup else {
        let point: RestorePoint = try archive.point(ofBackup: source.id)
        return (point, point.timeMs, point.table)
      }
      // After a disaster the nearest state is better than a refusal. The answer tells its time.
      let id: ArchiveID = ArchiveID(source.id)
      let archived: ArchivedTable? = try archive.table(id)
      let moment = try archive.moment(of: id, atMs: min(source.atMs, archived?.latestMs ?? 0))
      return (moment.point, moment.reachedMs, archived?.table ?? moment.point.table)
    } then: { point, reachedMs, newest in
      if source.isBeforeRefill { return holdPolicies(of: newest, exchange) }
      if source.isSettingsOnly {
        return restoreStream(of: newest, exchange) { restoreSettings(of: newest, exchange) }
      }
      let order: RestoreOrder = RestoreOrder(
        point: point.token, backup: source.isBackup ? source.id : nil, table: point.table.name, shownTimeMs: reachedMs)
      var new: TableDefinition = definition(of: point.table, exchange.service)
      new.keepProtections(of: newest)
      if !source.isBackup { new.dropExpiry(ifSetAfterMs: source.atMs) }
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
          + "settings, and repeat the restore with new nodes. For a local cluster, add --discard-nodes and a --region "
          + "for each region.")
    }
    return nil
  }

  static func admit(_ backups: BackupService, _ exchange: Exchange) throws(APIError) -> Archive {
    exchange.declare(table: nil)
    try exchange.authorize()
    guard exchange.service.target.storedName("").isEmpty else {
      throw APIError(.accessDenied, "The archive holds the tables of all access keys. Use the cluster's own key.")
    }
    return try backups.archive()
  }

  private struct Source: Sendable {
    /// Empty unless the request names exactly one archive or backup.
    let id: String
    let isBackup: Bool
    let atMs: UInt64
    let isSettingsOnly: Bool
    let isBeforeRefill: Bool

    init(_ body: UnsafeBufferPointer<UInt8>) throws(APIError) {
      var (archive, backup, timeMs, isSettingsOnly): (String?, String?, Int64, Bool) = (nil, nil, .max, false)
      var isBeforeRefill = false
      try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
        switch member {
        case "Archive": archive = try reader.readText()
        case "Backup": backup = try reader.readText()
        case "Time": timeMs = try RequestTime.milliseconds(&reader)
        case "SettingsOnly": isSettingsOnly = try reader.readBool()
        case "BeforeRefill": isBeforeRefill = try reader.readBool()
        default: try reader.skipValue()
        }
      }
      self.isBeforeRefill = isBeforeRefill
      id = archive != nil && backup != nil ? "" : archive ?? backup ?? ""
      (isBackup, atMs, self.isSettingsOnly) = (backup != nil, UInt64(clamping: timeMs), isSettingsOnly)
    }
  }

  private static func holdPolicies(of old: Table, _ exchange: Exchange) {
    exchange.refreshed { error in
      if let error { return exchange.fail(error) }
      PolicyHolder(lost: old, exchange: exchange).create { exchange.succeed(JSONWriter.answer { _ in }) }
    }
  }

  /// A replica of a strong table has a stream of its own. It comes first, because its policy needs the new label.
  private static func restoreStream(of old: Table, _ exchange: Exchange, then done: @escaping () -> Void) {
    guard old.isStrong else { return done() }
    exchange.alter(old.name, missing: .missingForBackups(old.name)) { table in
      var new = table.definition
      new.stream = new.stream ?? old.definition.stream
      return new
    } done: { _ in
      done()
    }
  }

  /// Gives a refilled replica the settings that each region has for itself. Those that it has already stay.
  private static func restoreSettings(of old: Table, _ exchange: Exchange) {
    let archived = definition(of: old, exchange.service)
    exchange.alter(old.name, missing: .missingForBackups(old.name)) { table in
      var new = table.definition
      if new.details.policies.isEmpty { new.details.policies = table.inheriting(archived.details.policies) }
      if new.tags.isEmpty { new.tags = archived.tags }
      new.details.encryptionKey = new.details.encryptionKey ?? archived.details.encryptionKey
      new.pointInTimeRecovery = new.pointInTimeRecovery ?? archived.pointInTimeRecovery
      new.deletionProtection = new.deletionProtection || archived.deletionProtection
      for option in [TableOption.kinesis, .contributorInsights] where new.details.options[option] == nil {
        new.details.options[option] = archived.details.options[option]
      }
      return new
    } done: { table in
      PolicyHolder(lost: old, exchange: exchange).delete { exchange.succeed("TableDescription", table) }
    }
  }

  private static func definition(of old: Table, _ service: Service) -> TableDefinition {
    var new: TableDefinition = old.definition
    new.indexes.removeAll { old.index(named: $0.name)?.status == .deleting }
    new.pointInTimeRecovery?.enabledAtMs = service.clock.wallTimeMs
    new.details.policies = old.currentPolicies
    new.details.fill = nil
    new.breakOffDestination()
    let others: [String] = old.replicatedTo.filter(service.otherRegions.contains)
    let isWhole: Bool = old.residency?.rule(for: service.region) == nil
    // Replicas without the quorum would be eventually consistent.
    new.replicas =
      others.isEmpty || old.isStrong || !isWhole ? nil : ReplicaRegions(own: service.region, others: others)
    if let regions = old.strongRegions, old.quorum?.status == .active,
      regions.replicas.allSatisfy(service.quorumRegions.contains)
    {
      new.makeStrong(in: regions, from: service.region)
    }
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
}
