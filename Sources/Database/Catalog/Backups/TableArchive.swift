import Bytes
public import Messages

/// The archive of a table. It exists while the table's recovery is on, or a backup of it is being made.
///
/// ```
/// id (string) | number (varint) | phase (u8) | restorable since? (varint) | chains (u64)
/// ```
public struct TableArchive: Equatable, Sendable {
  /// The raw values are stored.
  public enum Phase: UInt8, Sendable {
    case running = 1
    /// The table is being dropped, and its last changes are being stored.
    case closing = 2
    /// They are stored, so the shards may drop the table.
    case closed = 3
    /// Nobody needs it any more, and some shards may not know that.
    case stopping = 4
  }

  public var id: ArchiveID
  /// The catalog's version when it began. By it a shard tells late orders from new ones.
  public var number: UInt64
  public var phase: Phase = .running
  /// The time of the first cut after the last gap; nil until one is stored.
  public var restorableSinceMs: UInt64?
  /// Stands for the shards' chains at that cut. It changes with each gap.
  public var chains: UInt64 = 0

  func encode(into writer: inout ByteWriter) {
    writer.string(id.text)
    writer.varint(number)
    writer.u8(phase.rawValue)
    writer.optional(restorableSinceMs) { $0.varint($1) }
    writer.u64(chains)
  }
}

extension TableArchive {
  init(from reader: inout ByteReader) throws(MalformedBytes) {
    id = ArchiveID(try reader.string())
    number = try reader.varint()
    phase = try reader.stored("an unknown phase of an archive")
    restorableSinceMs = try reader.optional { (input) throws(MalformedBytes) in try input.varint() }
    chains = try reader.u64()
  }
}

extension Table {
  /// The table is being deleted, and no other region waits for its changes any more.
  public var isDueToBeDropped: Bool { status == .deleting && replicatedTo.isEmpty }
}

extension Catalog {
  /// Whether somebody needs the table's changes in the object store.
  public func wantsArchive(_ table: Table) -> Bool {
    guard release >= Self.backupsRelease, table.status != .creating, table.archive?.phase != .closed else {
      return false
    }
    return table.definition.pointInTimeRecovery != nil || backups.contains { $0.isBeingMade(of: table.id) }
  }

  /// Whether the shards must keep a deleted table for now (TRAPS 39).
  ///
  /// - Parameter hasStore: whether an archive could be started.
  public func archiveHoldsDrop(of table: Table, hasStore: Bool) -> Bool {
    switch table.archive?.phase {
    case .running, .closing: true
    case .closed: false
    case nil, .stopping: hasStore && wantsArchive(table)
    }
  }

  // MARK: Encoding

  var hasBackupState: Bool { !backups.isEmpty || !droppedTables.isEmpty || hasTable { $0.archive != nil } }

  /// ```
  /// the archive of each table (optional) | backups (array) | dropped tables (array of blobs)
  /// ```
  func encodeBackupState(into writer: inout ByteWriter) {
    for place in tables.indices { writer.optional(tables[place].archive) { $1.encode(into: &$0) } }
    writer.array(backups) { $1.encode(into: &$0) }
    writer.array(droppedTables) { $0.wholeTable($1) }
  }

  mutating func decodeBackupState(from reader: inout ByteReader) throws(MalformedBytes) {
    for place: Int in tables.indices {
      let archive = try reader.optional { (input) throws(MalformedBytes) in try TableArchive(from: &input) }
      if let archive { tables[place].archive = archive }
    }
    backups = try reader.array { (input) throws(MalformedBytes) in try Backup(from: &input) }
    droppedTables = try reader.array { (input) throws(MalformedBytes) in try input.wholeTable() }
  }
}
