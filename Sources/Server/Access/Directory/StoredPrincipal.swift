import Bytes
import DataAPI

/// A user or a role.
struct StoredPrincipal {
  /// `user/NAME` or `role/NAME`: the name of its record, and the end of its ARN.
  var path: String
  /// Keys and sessions name it, so that they do not pass to a later principal of the same name.
  var id: String
  var createdAtMs: UInt64
  var tags: [String: String] = [:]
  /// JSON documents by their names.
  var policies: [String: String] = [:]
  /// Of a role: who may assume it, and for how long.
  var trust: String = ""
  var sessionSecondsMax: Int = AccessLimits.sessionSecondsDefault

  static let arnPrefix: String = "arn:aws:iam::\(Service.account):"

  var name: String { String(path.drop { $0 != "/" }.dropFirst()) }
  var isRole: Bool { path.hasPrefix("role/") }
  var arn: String { Self.arnPrefix + path }
}

extension StoredPrincipal: SealedValue {
  init(from reader: inout ByteReader) throws {
    try self.init(
      path: reader.string(), id: reader.string(), createdAtMs: reader.u64(), tags: reader.texts(),
      policies: reader.texts(), trust: reader.string(), sessionSecondsMax: Int(reader.u32()))
  }

  func encode(into writer: inout ByteWriter) {
    writer.string(path)
    writer.string(id)
    writer.u64(createdAtMs)
    writer.texts(tags)
    writer.texts(policies)
    writer.string(trust)
    writer.u32(UInt32(sessionSecondsMax))
  }
}
