import Catalog
import Client
import Policies
import Settings

/// The sender of a request.
final class VerifiedCaller: SignatureOwner {
  enum Kind { case user, session, enrolment }

  let kind: Kind
  let accessKey: String
  let secretKey: String
  /// The user's key with which a session, or its chain of sessions, began. For a user it is ``accessKey``.
  let firstKey: String
  /// As `GetCallerIdentity` tells it.
  let userID: String
  let principal: PolicyPrincipal
  let expiresAtMs: UInt64

  init(
    _ kind: Kind, accessKey: String, secretKey: String, firstKey: String? = nil, userID: String,
    principal: PolicyPrincipal, expiresAtMs: UInt64 = StoredAccessKey.never
  ) {
    (self.kind, self.accessKey, self.secretKey, self.firstKey) = (kind, accessKey, secretKey, firstKey ?? accessKey)
    (self.userID, self.principal, self.expiresAtMs) = (userID, principal, expiresAtMs)
  }
}

/// One version of the users, roles and keys. Records are opened when they are needed.
final class UserDirectory {
  let records: RecordSet
  let seals: AccessSeals
  /// By the principal's path.
  private var documents: [String: [PolicyDocument]] = [:]

  init(_ records: RecordSet, _ seals: AccessSeals) {
    self.records = records
    self.seals = seals
  }

  /// Binds a sealed value to its record.
  static func context(_ name: String, _ version: UInt64) -> String { "\(name) \(version)" }

  func principal(_ path: String) -> StoredPrincipal? { records[path].flatMap(open) }

  func key(_ id: String) -> StoredAccessKey? { records[StoredAccessKey.pathPrefix + id].flatMap(open) }

  func principals(_ prefix: String) -> [StoredPrincipal] {
    records.records.filter { $0.name.hasPrefix(prefix) }.compactMap(open)
  }

  /// The oldest first.
  func keys(of user: StoredPrincipal) -> [StoredAccessKey] {
    (keysByUser[user.id] ?? []).sorted { $0.createdAtMs < $1.createdAtMs }
  }

  private lazy var keysByUser: [String: [StoredAccessKey]] = {
    let all: [StoredAccessKey] = records.records.filter { $0.name.hasPrefix(StoredAccessKey.pathPrefix) }
      .compactMap(open)
    return Dictionary(grouping: all) { $0.userID }
  }()

  /// Whether there are users, and this coordinator's ring opens none of them.
  private(set) lazy var isForeign: Bool = {
    let users: [CatalogRecord] = records.records.filter { $0.name.hasPrefix("user/") && !$0.bytes.isEmpty }
    return !users.isEmpty && users.allSatisfy { principal($0.name) == nil }
  }()

  /// Nil if the key is unknown or revoked. It may have expired.
  func caller(accessKey: String, token: String?) -> VerifiedCaller? {
    if let token { return session(accessKey, token) }
    if accessKey == AuthenticationSettings.enrolmentAccessKey {
      // No user can have this name.
      let nobody: PolicyPrincipal = PolicyPrincipal(.user("gantry/enrolment"), id: accessKey, tags: [:], policies: [])
      return VerifiedCaller(
        .enrolment, accessKey: accessKey, secretKey: seals.enrolmentSecret, userID: accessKey, principal: nobody)
    }
    guard let key = key(accessKey), let user = owner(of: key), let policies = policies(of: user) else { return nil }
    return VerifiedCaller(
      .user, accessKey: accessKey, secretKey: key.secret, userID: user.id,
      principal: PolicyPrincipal(.user(user.name), id: user.id, tags: user.tags, policies: policies),
      expiresAtMs: key.expiresAtMs)
  }

  private func owner(of key: StoredAccessKey) -> StoredPrincipal? {
    principal(key.userPath).flatMap { $0.id == key.userID ? $0 : nil }
  }

  private func session(_ accessKey: String, _ token: String) -> VerifiedCaller? {
    guard let session = RoleSession.opened(base64: token, by: seals.tokens, context: accessKey),
      key(session.firstKey).flatMap(owner) != nil, let role = principal(session.rolePath), role.id == session.roleID,
      let policies = policies(of: role)
    else { return nil }
    let limit: PolicyDocument? = try? PolicyDocument(Array(session.policy.utf8), kind: .identity, name: "session")
    guard session.policy.isEmpty || limit != nil else { return nil }
    let principal: PolicyPrincipal = PolicyPrincipal(
      .session(role: role.name, name: session.name), id: session.userID,
      tags: IdentityNames.tags(role.tags, with: session.tags), policies: policies, sessionPolicy: limit)
    return VerifiedCaller(
      .session, accessKey: accessKey, secretKey: session.secret, firstKey: session.firstKey, userID: session.userID,
      principal: principal, expiresAtMs: session.expiresAtMs)
  }

  /// Nil if one cannot be read: it may hold a `Deny`.
  private func policies(of principal: StoredPrincipal) -> [PolicyDocument]? {
    if documents[principal.path] == nil { documents[principal.path] = try? principal.documents() }
    return documents[principal.path]
  }

  private func open<Value: SealedValue>(_ record: CatalogRecord) -> Value? {
    Value.opened(record.bytes, by: seals.records, context: Self.context(record.name, record.version))
  }
}

extension StoredPrincipal {
  func documents() throws -> [PolicyDocument] {
    try policies.sorted { $0.key < $1.key }.map { try PolicyDocument(Array($1.utf8), kind: .identity, name: $0) }
  }
}
