internal import Archive
internal import Bytes
internal import Messages

/// What a restore reads. It is the request of its job.
///
/// ```
/// backup id or archive id | time in the archive? (u64; absent for a backup) | table | shown time (u64)
/// ```
struct RestoreOrder: Equatable, Sendable {
  enum Source: Equatable, Sendable {
    case backup(String)
    case archive(String, atMs: UInt64)

    func point(in archive: Archive) throws(ArchiveError) -> RestorePoint {
      switch self {
      case .backup(let id): try archive.point(ofBackup: id)
      case .archive(let id, let atMs): try archive.point(of: ArchiveID(id), atMs: atMs)
      }
    }
  }

  var source: Source
  /// The client's name for the source table.
  var table: String
  /// `RestoreDateTime`.
  var shownTimeMs: UInt64

  func encode() -> [UInt8] {
    let (id, atMs): (String, UInt64?) =
      switch source {
      case .backup(let id): (id, nil)
      case .archive(let id, let atMs): (id, atMs)
      }
    var writer: ByteWriter = ByteWriter(capacity: 128)
    writer.string(id)
    writer.optional(atMs) { $0.u64($1) }
    writer.string(table)
    writer.u64(shownTimeMs)
    return writer.bytes
  }
}

extension RestoreOrder {
  init(_ bytes: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(bytes)
    let id: String = try reader.string()
    let atMs: UInt64? = try reader.optional { (input) throws(MalformedBytes) in try input.u64() }
    source = atMs.map { .archive(id, atMs: $0) } ?? .backup(id)
    table = try reader.string()
    shownTimeMs = try reader.u64()
  }
}
