import Catalog
public import Messages

/// What could bring a table back, and which protections it shows.
public struct TableBackups: Equatable, Sendable {
  public var id: TableID
  public var name: String
  /// Its point-in-time recovery is switched on.
  public var hasRecovery: Bool
  /// The recovery has stored a moment.
  public var isRestorable: Bool
  /// Of the newest such moment. Only the leader of the metadata group knows it.
  public var restorableAgeMs: UInt64?
  /// Of its newest complete backup.
  public var backupAgeMs: UInt64?
  /// It has an `SSESpecification`.
  public var showsEncryption: Bool
  public var hasPolicy: Bool
}

extension Node {
  /// Empty on a node without the catalog.
  public var tableBackups: [TableBackups] {
    guard let catalog, let nowMs = clocks.wallTimeMs else { return [] }
    let backups = Dictionary(grouping: catalog.backups.filter { $0.status == .available }, by: \.table.id)
    let tracks = Dictionary(grouping: archiver.tracks, by: \.table.id)
    func age(_ ms: UInt64) -> UInt64 { nowMs - min(nowMs, ms) }
    return catalog.tables.map { table in
      let hasRecovery = table.definition.pointInTimeRecovery != nil
      return TableBackups(
        id: table.id, name: table.name, hasRecovery: hasRecovery,
        isRestorable: hasRecovery && table.archive?.restorableSinceMs != nil,
        restorableAgeMs: tracks[table.id]?.first?.period.map { age($0.latestMs) },
        backupAgeMs: backups[table.id]?.filter { $0.table.name == table.name }.map { age($0.createdAtMs) }.min(),
        showsEncryption: table.definition.details.encryptionKey != nil,
        hasPolicy: !table.definition.details.policies.isEmpty)
    }
  }
}
