import Messages

/// What all replicas of a table have in common: a change of it in one region reaches the others. Where two regions changed
/// one setting at once, the later change stays everywhere (``SettingTimes``, ``TimeToLiveSetting``).
extension Catalog {
  mutating func adopt(
    _ definition: TableDefinition, _ version: ItemVersion, _ uniqueID: [UInt8], _ times: SettingTimes?
  ) -> CatalogOutcome {
    guard let position = tables.firstIndex(where: { $0.uniqueID == uniqueID }) else { return .tableNotFound }
    let old = tables[position]
    let oldTimes = self[timesOf: old.id]
    let isNewer: Bool = old.shared.map { version > $0 } ?? true
    var (wanted, wantedTimes) = (old.definition, oldTimes)
    if let times {
      let (own, told) = ((old.definition, oldTimes), (definition, times))
      var (later, laterTimes) = isNewer ? told : own
      let (earlier, earlierTimes) = isNewer ? own : told
      laterTimes.merge(earlier, earlierTimes, into: &later)
      wanted.takeShared(from: later)
      wantedTimes = laterTimes
    } else if isNewer {
      wanted.takeShared(from: definition)
      if release >= Self.settingTimesRelease { wantedTimes.date(from: old.definition, to: wanted, at: version.time) }
    }
    if release >= Self.timeToLiveRelease {
      if definition.details.timeToLiveChangedAtMs == nil {
        // Old entries do not say when the time to live was changed.
        wanted.dateTimeToLive(since: old.definition, atMs: version.ms)
      } else {
        wanted.timeToLiveSetting = max(old.definition.timeToLiveSetting, definition.timeToLiveSetting)
      }
    }
    let hasMoreScaling = wanted.mergeScaling(of: definition)
    guard isNewer || wanted != old.definition || wantedTimes != oldTimes else { return .done }
    guard old.status == .active else { return .tableInUse(old.status) }
    if let fault = residencyFault(wanted) { return fault }
    guard old.definition.leads(to: wanted) else { return dropContradictions(position, wanted) }
    var altered = old
    altered.definition = wanted
    if isNewer { altered.shared = version }
    // The sender may leave before it has told a third region, or may not know that region.
    altered.isSharing = release >= Self.handoverRelease && old.replicatedTo.count > 1
    // Neither version stands for the mix of both regions' settings.
    let isMixed = wanted.timeToLive != definition.timeToLive || times != nil && times != wantedTimes
    if !isNewer || isMixed || hasMoreScaling { altered.share(atMs: 0) }
    if wanted.billingMode == .payPerRequest, old.definition.billingMode != .payPerRequest {
      altered.onDemandSinceMs = version.ms
    }
    self[timesOf: old.id] = wantedTimes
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
    same.details.options[.autoScaling] = definition.details.options[.autoScaling]
    if same != old.definition { share(atMs: atMs) }
  }

  fileprivate mutating func share(atMs: UInt64) {
    guard let own = definition.replicas?.own, !replicatedTo.isEmpty else { return }
    shared = ItemVersion(time: ItemVersion.time(atMs: atMs, after: shared?.time ?? 0), region: own)
    isSharing = true
  }

  /// The command that tells a region of the shared settings; nil if they were never changed.
  public func sharing(with region: String, times: SettingTimes) -> CatalogCommand? {
    guard let shared, var there: TableDefinition = definition(in: region) else { return nil }
    there.details.timeToLiveChangedAtMs = definition.timeToLiveSetting.changedAtMs
    return .adoptShared(there, version: shared, uniqueID: uniqueID, times: times)
  }

  mutating func completeShare(_ version: ItemVersion) -> Bool {
    guard isSharing, shared == version else { return false }
    isSharing = false
    return true
  }
}
