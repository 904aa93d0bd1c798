package import Bytes
internal import DataAPI
internal import Items

/// What a restore reads. It is the request of its job.
///
/// ```
/// point | backup id? | table | shown time (u64)
/// ```
package struct RestoreOrder: Equatable, Sendable {
  package static let jobKind = "restore"

  /// The token of the cut. It is chosen before the job is stored, so it keeps its objects while the job waits.
  package var point: String
  package var backup: String?
  /// The client's name for the source table.
  package var table: String
  /// `RestoreDateTime`.
  package var shownTimeMs: UInt64

  package init(point: String, backup: String? = nil, table: String, shownTimeMs: UInt64) {
    self.point = point
    self.backup = backup
    self.table = table
    self.shownTimeMs = shownTimeMs
  }

  package func encode() -> [UInt8] {
    var writer: ByteWriter = ByteWriter(capacity: 256)
    writer.string(point)
    writer.optional(backup) { $0.string($1) }
    writer.string(table)
    writer.u64(shownTimeMs)
    return writer.bytes
  }

  /// The service shows it only while the restore runs.
  func writeSummary(in region: String, to writer: inout JSONWriter) {
    let arn: String = "arn:aws:dynamodb:\(region):\(Service.account):table/\(table)"
    writer.structure("RestoreSummary") { writer in
      if let backup { writer.member("SourceBackupArn", "\(arn)/backup/\(backup)") }
      writer.member("SourceTableArn", arn)
      writer.moment("RestoreDateTime", shownTimeMs)
      writer.key("RestoreInProgress")
      writer.bool(true)
    }
  }
}

extension RestoreOrder {
  package init(_ bytes: [UInt8]) throws(MalformedBytes) {
    var reader: ByteReader = ByteReader(bytes)
    point = try reader.string()
    backup = try reader.optional { (input) throws(MalformedBytes) in try input.string() }
    table = try reader.string()
    shownTimeMs = try reader.u64()
  }
}
