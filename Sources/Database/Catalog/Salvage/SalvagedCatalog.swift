import Bytes
package import Messages

/// Makes the catalog of a salvaged region from a survivor's catalog, which may be older or newer than its shards.
package struct SalvagedCatalog {
  /// What a surviving replica of a shard knows of tables.
  package struct ShardTables {
    var served: [TableSettings]
    var dropped: Set<TableID>

    package init(served: [TableSettings], dropped: Set<TableID>) {
      self.served = served
      self.dropped = dropped
    }
  }

  package private(set) var catalog: Catalog
  /// Sentences for the operator.
  package private(set) var warnings: [String] = []
  /// The former names of replicas that were set aside, so that other regions can fill new ones.
  package private(set) var replicaNames: [TableID: String] = [:]

  /// Versions jump by this much, because other regions may know later ones than the survivor.
  private static let versionGap: UInt64 = 1 << 32

  /// - Parameters:
  ///   - separatesReplicas: replicas of global tables keep their names, as tables of their own.
  ///   - streamLabel: gives the label of a stream that began at that time.
  package init(
    _ old: Catalog, shards: [ShardTables], atMs: UInt64, separatesReplicas: Bool, streamLabel: (UInt64) -> String
  ) {
    catalog = old
    catalog.version += Self.versionGap
    catalog.tables = []
    catalog.droppedTables = []
    for backup in old.backups where backup.status == .creating {
      warnings.append("The backup \(backup.name) was not finished. Make it again.")
    }
    catalog.backups.removeAll { $0.status == .creating }
    let served = shards.flatMap(\.served)
    catalog.nextTableID = served.reduce(old.nextTableID) { max($0, $1.id.rawValue + 1) }
    for var table in old.tables + unlisted(served, in: old) where isKept(table, shards) {
      compare(&table, with: served.filter { $0.id == table.id }, shards: shards.count)
      var renewed = table.renewed(atMs: atMs, streamLabel)
      if !table.replicatedTo.isEmpty, !separatesReplicas, table.hasWholeReplica {
        replicaNames[table.id] = table.name
        renewed.setAside(table, as: freeName(String(table.name.prefix(230)) + ".salvaged", in: old))
      } else if !table.replicatedTo.isEmpty {
        warnings.append(
          "\(table.name) is no longer a global table. Its replicas in \(table.replicatedTo.joined(separator: ", ")) "
            + "are separate tables now.")
      }
      renewed.residency = catalog.residency(of: renewed.name)
      catalog.numberIndexes(of: &renewed, as: .active)
      catalog.tables.insert(renewed, at: catalog.position(of: renewed.name))
    }
  }

  /// Places the groups as in a new cluster of these nodes.
  package mutating func place(_ members: ClusterMembers, _ map: ShardMap, areFounders: Bool) {
    catalog.shardMap = map
    if members.isExtended { catalog.release = max(catalog.release, Catalog.splitsRelease) }
    guard catalog.members != nil || members.isExtended || !areFounders else { return }
    var members = members
    members.version = (catalog.members?.version ?? 0) + Self.versionGap
    members.nodeMax = max(members.nodeMax, catalog.members?.nodeMax ?? members.nodeMax)
    catalog.members = members
  }

  /// Tables that are newer than the catalog. Shards know their keys, but not their names.
  private mutating func unlisted(_ served: [TableSettings], in old: Catalog) -> [Table] {
    var tables: [Table] = []
    for settings in served where settings.id.rawValue >= old.nextTableID {
      guard !tables.contains(where: { $0.id == settings.id }) else { continue }
      let name = freeName("unnamed-\(settings.id.rawValue).salvaged", in: old)
      warnings.append("\(name) has the items of a table whose name, indexes and policies are lost.")
      let definition = TableDefinition(name: name, key: settings.key, attributes: settings.key.attributes)
      tables.append(
        Table(
          id: settings.id, definition: definition, status: .creating, createdAtMs: 0, uniqueID: Array(name.utf8),
          settingsVersion: .max))
    }
    return tables
  }

  private mutating func isKept(_ table: Table, _ shards: [ShardTables]) -> Bool {
    if shards.contains(where: { $0.dropped.contains(table.id) }) {
      warnings.append("\(table.name) was being deleted, and is left out.")
      return false
    }
    if table.fill != nil {
      warnings.append("\(table.name) was being restored or imported, and is left out. Start that again.")
      return false
    }
    // Its last backup may be missing, or other regions may lack its last writes.
    if table.status == .deleting { warnings.append("\(table.name) was being deleted, and is kept. Delete it again.") }
    if table.awaitsItems { warnings.append("\(table.name) was still being filled from another region.") }
    return true
  }

  private mutating func compare(_ table: inout Table, with known: [TableSettings], shards: Int) {
    if known.count < shards, table.status != .creating {
      warnings.append("\(table.name) lacks all items of \(shards - known.count) of \(shards) shards.")
    }
    let newer = known.filter { $0.version > table.settingsVersion }
    guard !newer.isEmpty else { return }
    warnings.append("The newest settings of \(table.name) are lost. Check its indexes, stream and time to live.")
    // A stale time to live would delete items.
    if newer.contains(where: { $0.timeToLive != table.definition.timeToLive }) { table.definition.timeToLive = nil }
  }

  private func freeName(_ wanted: String, in old: Catalog) -> String {
    var (name, number) = (wanted, 1)
    while old.table(named: name) != nil || catalog.table(named: name) != nil {
      number += 1
      name = "\(wanted)-\(number)"
    }
    return name
  }
}
