/// Every replica must make the same of an entry, also when it reads its log again. So a changed rule counts from an entry on.
/// A leader of the metadata group enters the newest release before any other command. The earlier ones only replay old logs.
extension Catalog {
  /// Replicas that drain or are given up, tables with replicas that are deleted, what replicas have in common, residency.
  public static let replicasRelease: UInt8 = 1
  public static let transactionsRelease: UInt8 = 2
  public static let recordsRelease: UInt8 = 3
  public static let backupsRelease: UInt8 = 4
  /// A new replica waits for the items of the other regions, and only the region that was asked for it makes its table.
  public static let handoverRelease: UInt8 = 5
  /// Regions compare a table's time to live apart from its other shared settings.
  public static let timeToLiveRelease: UInt8 = 6
  /// Regions compare each shared setting by itself, and no other region retires the last replica with whole items.
  public static let settingTimesRelease: UInt8 = 7
  /// Shards may split.
  public static let splitsRelease: UInt8 = 8
  /// Tables have options and vector indexes, and can be strongly consistent between regions.
  public static let optionsRelease: UInt8 = 9
  /// Members can be dead.
  public static let repairsRelease: UInt8 = 10
  public static let newestRelease = repairsRelease

  mutating func use(_ newer: UInt8) -> CatalogOutcome {
    release = max(release, newer)
    return .done
  }
}

extension Table {
  /// As an earlier release made it of a change.
  mutating func followReplicasAtOnce() {
    let wanted = definition.replicas?.others ?? []
    for place in replicas.indices where !wanted.contains(replicas[place].region) { replicas[place].status = .deleting }
    for region in wanted where !replicas.contains(where: { $0.region == region }) {
      replicas.append(TableReplica(region: region, status: .creating))
    }
  }
}
