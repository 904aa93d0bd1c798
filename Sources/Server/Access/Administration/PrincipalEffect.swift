import Bytes
import Digests
import Items

/// What a request changed in a user or role. A higher version in another region does not prove that the change is there:
/// that region may have made its own from the earlier state.
///
/// It travels sealed, because every user may ask about a change, and could otherwise test guesses of tags and policies.
struct PrincipalEffect {
  private let path: String
  /// The names of the changed parts.
  private let names: [String]
  private let digest: [UInt8]

  private static let context = "effect"

  init(on path: String, from old: StoredPrincipal?, to new: StoredPrincipal?) {
    let (before, after) = (Self.parts(of: old), Self.parts(of: new))
    self.path = path
    names = Set(before.keys).union(after.keys).filter { before[$0] != after[$0] }.sorted()
    digest = Self.digest(names, in: after)
  }

  func token(_ seals: AccessSeals) -> String { sealed(by: seals.vouchers, context: Self.context).base64 }

  static func isUndone(_ token: String, in users: UserDirectory) -> Bool {
    guard let bytes = try? Base64.decode(Array(token.utf8)),
      let effect = opened(bytes, by: users.seals.vouchers, context: context)
    else { return false }
    return effect.digest != digest(effect.names, in: parts(of: users.principal(effect.path)))
  }

  private static func parts(of principal: StoredPrincipal?) -> [String: String] {
    guard let principal else { return [:] }
    var parts = ["id": principal.id, "trust": principal.trust, "session": "\(principal.sessionSecondsMax)"]
    for (name, text) in principal.tags { parts["tag/" + name] = text }
    for (name, text) in principal.policies { parts["policy/" + name] = text }
    return parts
  }

  private static func digest(_ names: [String], in parts: [String: String]) -> [UInt8] {
    var writer = ByteWriter()
    for name in names { writer.string(parts[name].map { "=" + $0 } ?? "") }
    return SHA256.hash(writer.bytes)
  }
}

extension PrincipalEffect: SealedValue {
  init(from reader: inout ByteReader) throws {
    path = try reader.string()
    names = try (0..<reader.count()).map { _ in try reader.string() }
    digest = try reader.blob()
  }

  func encode(into writer: inout ByteWriter) {
    writer.string(path)
    writer.count(names.count)
    for name in names { writer.string(name) }
    writer.blob(digest)
  }
}
