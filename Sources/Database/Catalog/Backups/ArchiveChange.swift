import Bytes
public import Messages

/// A step in the life of an archive. The leader of the metadata group proposes it. A step that comes too late has no effect.
///
/// ```
/// table (u32) | archive (string) | kind (u8) | fields
/// ```
public struct ArchiveChange: Equatable, Sendable {
  public enum Step: Equatable, Sendable {
    case start
    case restorable(sinceMs: UInt64, chains: UInt64)
    /// The manifest of this backup is stored.
    case complete(backup: String, size: TableSize)
    /// The table is being dropped. With recovery on, this begins its system backup.
    case close(atMs: UInt64)
    /// The shards may drop the table.
    case finish
    case stop
    /// Every shard has stopped.
    case remove
  }

  public var table: TableID
  public var archive: ArchiveID
  public var step: Step

  public init(_ step: Step, of archive: ArchiveID, table: TableID) {
    self.table = table
    self.archive = archive
    self.step = step
  }

  private enum Code {
    static let start: UInt8 = 1, restorable: UInt8 = 2, complete: UInt8 = 3, close: UInt8 = 4
    static let finish: UInt8 = 5, stop: UInt8 = 6, remove: UInt8 = 7
  }

  func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.string(archive.text)
    switch step {
    case .start: writer.u8(Code.start)
    case .restorable(let sinceMs, let chains):
      writer.u8(Code.restorable)
      writer.varint(sinceMs)
      writer.u64(chains)
    case .complete(let backup, let size):
      writer.u8(Code.complete)
      writer.string(backup)
      writer.varint(size.rows)
      writer.varint(size.bytes)
    case .close(let atMs):
      writer.u8(Code.close)
      writer.varint(atMs)
    case .finish: writer.u8(Code.finish)
    case .stop: writer.u8(Code.stop)
    case .remove: writer.u8(Code.remove)
    }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    archive = ArchiveID(try reader.string())
    switch try reader.u8() {
    case Code.start: step = .start
    case Code.restorable: step = try .restorable(sinceMs: reader.varint(), chains: reader.u64())
    case Code.complete:
      step = try .complete(backup: reader.string(), size: TableSize(rows: reader.varint(), bytes: reader.varint()))
    case Code.close: step = .close(atMs: try reader.varint())
    case Code.finish: step = .finish
    case Code.stop: step = .stop
    case Code.remove: step = .remove
    default: throw MalformedBytes("an unknown change of an archive")
    }
  }
}

/// No step changes the table's version or status: a client's next change of the table must not be refused because of one.
extension Catalog {
  mutating func changeArchive(_ change: ArchiveChange) -> CatalogOutcome {
    guard let place: Int = tables.firstIndex(where: { $0.id == change.table }) else { return .tableNotFound }
    let table: Table = tables[place]
    guard (table.archive?.id == change.archive) != (change.step == .start) else { return .tableChanged }
    switch (change.step, table.archive?.phase) {
    case (.start, let phase) where (phase == nil || phase == .stopping) && wantsArchive(table):
      tables[place].archive = TableArchive(id: change.archive, number: version)
    case (.restorable(let sinceMs, let chains), _):
      tables[place].archive?.restorableSinceMs = sinceMs
      tables[place].archive?.chains = chains
    case (.complete(let id, let size), _): return complete(id, size)
    case (.close(let atMs), .running) where table.isDueToBeDropped: close(place, change.archive, atMs: atMs)
    case (.finish, .closing): tables[place].archive?.phase = .closed
    case (.stop, .running) where !wantsArchive(table): tables[place].archive?.phase = .stopping
    case (.remove, .stopping): tables[place].archive = nil
    default: return .tableChanged
    }
    return .done
  }

  private mutating func complete(_ id: String, _ size: TableSize) -> CatalogOutcome {
    guard let place: Int = backups.firstIndex(where: { $0.id == id && $0.status == .creating }) else {
      return .backupNotFound
    }
    backups[place].status = .available
    backups[place].itemCount = size.rows
    backups[place].sizeBytes = size.bytes
    return .done
  }

  private mutating func close(_ place: Int, _ archive: ArchiveID, atMs: UInt64) {
    tables[place].archive?.phase = .closing
    let table: Table = tables[place]
    guard table.definition.pointInTimeRecovery != nil else { return }
    let random: UInt32 = UInt32(truncatingIfNeeded: Hash64.hash(Array(archive.text.utf8)))
    list(
      Backup(
        id: Backup.id(createdAtMs: atMs, random: random), name: table.name + "$DeletedTableBackup", kind: .system,
        table: table, createdAtMs: atMs))
  }
}
