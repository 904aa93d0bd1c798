import Bytes

/// What a session token holds. The cluster stores nothing of a session.
struct RoleSession {
  var secret: String
  var rolePath: String
  var roleID: String
  var name: String
  /// ``VerifiedCaller/firstKey``.
  var firstKey: String
  /// Empty if it has none.
  var policy: String
  var tags: [String: String]
  var expiresAtMs: UInt64

  var userID: String { "\(roleID):\(name)" }
}

extension RoleSession: SealedValue {
  init(from reader: inout ByteReader) throws {
    try self.init(
      secret: reader.string(), rolePath: reader.string(), roleID: reader.string(), name: reader.string(),
      firstKey: reader.string(), policy: reader.string(), tags: reader.texts(), expiresAtMs: reader.u64())
  }

  func encode(into writer: inout ByteWriter) {
    for text in [secret, rolePath, roleID, name, firstKey, policy] { writer.string(text) }
    writer.texts(tags)
    writer.u64(expiresAtMs)
  }
}
