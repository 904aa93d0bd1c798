internal import Bytes

/// What a restore reads. It is the request of its job.
///
/// ```
/// point | backup id? | table | shown time (u64)
/// ```
struct RestoreOrder: Equatable, Sendable {
  /// The token of the cut. It is chosen before the job is stored, so it keeps its objects while the job waits.
  var point: String
  var backup: String?
  /// The client's name for the source table.
  var table: String
  /// `RestoreDateTime`.
  var shownTimeMs: UInt64

  func encode() -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 256)
    writer.string(point)
    writer.optional(backup) { $0.string($1) }
    writer.string(table)
    writer.u64(shownTimeMs)
    return writer.bytes
  }
}

extension RestoreOrder {
  init(_ bytes: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(bytes)
    point = try reader.string()
    backup = try reader.optional { (input) throws(MalformedBytes) in try input.string() }
    table = try reader.string()
    shownTimeMs = try reader.u64()
  }
}
