import Messages

/// What all replicas of a table have in common: a change of it in one region reaches the others. Where two regions changed
/// it at once, the later change stays everywhere. Time to live is compared by itself (``TimeToLiveSetting``).
extension Catalog {
  mutating func adopt(_ definition: TableDefinition, _ version: ItemVersion, _ uniqueID: [UInt8]) -> CatalogOutcome {
    guard let position = tables.firstIndex(where: { $0.uniqueID == uniqueID }) else { return .tableNotFound }
    let old = tables[position]
    let isNewer: Bool = old.shared.map { version > $0 } ?? true
    var wanted = old.definition
    if isNewer { wanted.takeShared(from: definition) }
    if release >= Self.timeToLiveRelease {
      if definition.details.timeToLiveChangedAtMs == nil {
        // A region of an earlier release does not say when it changed the time to live.
        wanted.dateTimeToLive(since: old.definition, atMs: version.ms)
      } else {
        wanted.timeToLiveSetting = max(old.definition.timeToLiveSetting, definition.timeToLiveSetting)
      }
    }
    guard isNewer || wanted != old.definition else { return .done }
    guard old.status == .active else { return .tableInUse(old.status) }
    if let fault = residencyFault(wanted) { return fault }
    guard old.definition.leads(to: wanted) else { return dropContradictions(position, wanted) }
    var altered = old
    altered.definition = wanted
    if isNewer { altered.shared = version }
    // The sender may leave before it has told a third region, or may not know that region.
    altered.isSharing = release >= Self.handoverRelease && old.replicatedTo.count > 1
    // Neither version stands for the mix of both regions' settings.
    if !isNewer || wanted.timeToLive != definition.timeToLive { altered.share(atMs: 0) }
    if wanted.billingMode == .payPerRequest, old.definition.billingMode != .payPerRequest {
      altered.onDemandSinceMs = version.ms
    }
    return put(altered, at: position)
  }

  /// Two regions made different indexes of one name: the one that loses goes first. The asker asks again.
  private mutating func dropContradictions(_ position: Int, _ wanted: TableDefinition) -> CatalogOutcome {
    let held = tables[position].definition
    var altered = tables[position]
    altered.definition.indexes.removeAll { index in
      var (one, kept) = (held, wanted)
      one.indexes = [index]
      kept.indexes.removeAll { $0.name != index.name }
      return !one.leads(to: kept)
    }
    guard case .table = put(altered, at: position) else { return .tableInUse(tables[position].status) }
    version += 1
    return .tableInUse(tables[position].status)
  }
}

extension TableDefinition {
  /// Global indexes, time to live, class and how it is paid for. Tags, protection and recovery are each region's own.
  public mutating func takeShared(from other: TableDefinition) {
    attributes = other.attributes
    indexes = other.indexes
    timeToLive = other.timeToLive
    billingMode = other.billingMode
    tableClass = other.tableClass
    throughput = other.throughput
    details.keepIndexes { name in other.indexes.contains { $0.name == name } }
  }
}

extension Table {
  /// Notes that what replicas have in common was changed here.
  mutating func share(since old: Table, atMs: UInt64) {
    var same = old.definition
    same.takeShared(from: definition)
    if same != old.definition { share(atMs: atMs) }
  }

  fileprivate mutating func share(atMs: UInt64) {
    guard let own = definition.replicas?.own, !replicatedTo.isEmpty else { return }
    shared = ItemVersion(time: ItemVersion.time(atMs: atMs, after: shared?.time ?? 0), region: own)
    isSharing = true
  }

  /// The command that tells a region of the shared settings; nil if they were never changed.
  /// - Parameter isDated: whether to say when the time to live was changed. Zero stands for never.
  public func sharing(with region: String, isDated: Bool) -> CatalogCommand? {
    guard let shared, var there: TableDefinition = definition(in: region) else { return nil }
    if isDated { there.details.timeToLiveChangedAtMs = definition.timeToLiveSetting.changedAtMs }
    return .adoptShared(there, version: shared, uniqueID: uniqueID)
  }

  mutating func completeShare(_ version: ItemVersion) -> Bool {
    guard isSharing, shared == version else { return false }
    isSharing = false
    return true
  }
}
