import Bytes
public import Messages

/// What coordinators ask of the list of backups.
public enum BackupChange: Equatable, Sendable {
  case create(id: String, name: String, table: TableID, atMs: UInt64)
  /// Takes it off the list. The caller has deleted its manifest.
  case forget(id: String)
  /// Lists a backup that was found in the object store.
  case adopt(Backup)

  private enum Code { static let create: UInt8 = 1, forget: UInt8 = 2, adopt: UInt8 = 3 }

  func encode(into writer: inout ByteWriter) {
    switch self {
    case .create(let id, let name, let table, let atMs):
      writer.u8(Code.create)
      writer.string(id)
      writer.string(name)
      writer.table(table)
      writer.u64(atMs)
    case .forget(let id):
      writer.u8(Code.forget)
      writer.string(id)
    case .adopt(let backup):
      writer.u8(Code.adopt)
      backup.encode(into: &writer)
    }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    switch try reader.u8() {
    case Code.create:
      self = try .create(id: reader.string(), name: reader.string(), table: reader.table(), atMs: reader.u64())
    case Code.forget: self = .forget(id: try reader.string())
    case Code.adopt: self = .adopt(try Backup(from: &reader))
    default: throw MalformedBytes("an unknown change of backups")
    }
  }
}

extension Catalog {
  /// The whole catalog travels in one frame.
  public static let backupsMax: Int = 2_000

  public func backup(_ id: String) -> Backup? { backups.first { $0.id == id } }

  mutating func changeBackups(_ change: BackupChange) -> CatalogOutcome {
    switch change {
    case .create(let id, let name, let source, let atMs):
      guard backup(id) == nil else { return .done }
      guard let table: Table = table(source)?.shown else { return .tableNotFound }
      guard table.status == .active || table.status == .updating else { return .tableInUse(table.status) }
      return list(Backup(id: id, name: name, kind: .user, table: table, createdAtMs: atMs))
    case .forget(let id):
      guard backup(id) != nil else { return .backupNotFound }
      backups.removeAll { $0.id == id }
      return .done
    case .adopt(var found):
      found.status = .available
      return backup(found.id) == nil ? list(found) : .done
    }
  }

  /// Each kind has its own bound. A drop cannot be refused, so the oldest system backup leaves the list instead. The object
  /// store keeps it until it expires.
  @discardableResult mutating func list(_ backup: Backup) -> CatalogOutcome {
    if backups.count(where: { $0.kind == backup.kind }) >= Self.backupsMax {
      guard backup.kind == .system else { return .tooManyBackups }
      if let oldest: Int = backups.firstIndex(where: { $0.kind == .system && $0.status == .available }) {
        backups.remove(at: oldest)
      }
    }
    var listed: Backup = backup
    listed.table.definition.tags = []
    listed.table.definition.details.policies = []
    listed.table.closedStreams = []
    backups.insert(listed, at: backups.firstIndex { $0.id > backup.id } ?? backups.count)
    return .done
  }
}
