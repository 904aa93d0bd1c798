import Bytes

/// An access key of a user. It has a record of its own, so that no change of the user can undo its revocation.
struct StoredAccessKey {
  var id: String
  var secret: String
  var userPath: String
  var userID: String
  var createdAtMs: UInt64
  var expiresAtMs: UInt64 = StoredAccessKey.never

  static let never: UInt64 = 1 << 62
  static let pathPrefix: String = "key/"

  var path: String { Self.pathPrefix + id }

  /// The version of its record. If two regions change a key at once, the earlier end stays.
  var version: UInt64 { Self.never - expiresAtMs }
}

extension StoredAccessKey: SealedValue {
  init(from reader: inout ByteReader) throws {
    try self.init(
      id: reader.string(), secret: reader.string(), userPath: reader.string(), userID: reader.string(),
      createdAtMs: reader.u64(), expiresAtMs: reader.u64())
  }

  func encode(into writer: inout ByteWriter) {
    for text in [id, secret, userPath, userID] { writer.string(text) }
    writer.u64(createdAtMs)
    writer.u64(expiresAtMs)
  }
}
