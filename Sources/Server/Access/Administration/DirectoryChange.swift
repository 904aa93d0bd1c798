import Catalog
import Client
import Digests
import Items
import Policies

/// Works out the records that a request changes.
struct DirectoryChange {
  let users: UserDirectory
  let nowMs: UInt64
  var records: [CatalogRecord] = []
  var warnings: [String] = []
  var effect: PrincipalEffect?

  mutating func create(_ request: UserRequest) throws(AccessError) {
    let path: String = try request.path()
    guard users.principal(path) == nil else { throw .invalid("\(path) exists already.") }
    let id: String = AWSCredentials.randomID(prefix: path.hasPrefix("role/") ? "GROA" : "GIDA")
    try update(StoredPrincipal(path: path, id: id, createdAtMs: nowMs), by: request)
  }

  mutating func update(_ old: StoredPrincipal, by request: UserRequest) throws(AccessError) {
    var principal: StoredPrincipal = old
    try principal.changeTags(by: request)
    try principal.changePolicies(by: request)
    try principal.changeTrust(by: request)
    if principal.policies != old.policies { warnings += PolicyWarnings.of((try? principal.documents()) ?? []) }
    effect = PrincipalEffect(on: old.path, from: users.principal(old.path), to: principal)
    try put(principal, as: principal.path, version: nextVersion(of: principal.path))
  }

  mutating func delete(_ principal: StoredPrincipal) {
    effect = PrincipalEffect(on: principal.path, from: principal, to: nil)
    for key in users.keys(of: principal) { revoke(key) }
    records.append(CatalogRecord(name: principal.path, version: nextVersion(of: principal.path), bytes: []))
  }

  /// Gives a user the request's policies and key, unless that key is known or was revoked.
  mutating func enrol(_ request: UserRequest) throws(AccessError) {
    let path: String = try request.path()
    guard users.records[StoredAccessKey.pathPrefix + (try request.accessKey())] == nil else {
      return try renewPolicies(of: path, request)
    }
    // Two regions that enrol the same user must give it the same id.
    let digits: String = SHA256.hash(Array(path.utf8)).prefix(16).map { String($0 & 15, radix: 16, uppercase: true) }
      .joined()
    var user: StoredPrincipal =
      users.principal(path) ?? StoredPrincipal(path: path, id: "GIDA" + digits, createdAtMs: nowMs)
    // This is the way back in after a mistaken Deny or a lost key.
    user.policies = [:]
    try update(user, by: request)
    for key in users.keys(of: user).dropLast(AccessLimits.keysPerUserMax - 1) { revoke(key) }
    try putKey(of: user, request)
  }

  /// A process may have got another table. A policy that somebody has detached stays away.
  private mutating func renewPolicies(of path: String, _ request: UserRequest) throws(AccessError) {
    guard let old: StoredPrincipal = users.principal(path) else { return }
    var renewed: StoredPrincipal = old
    try renewed.changePolicies(by: request)
    if renewed.policies.count == old.policies.count, renewed.policies != old.policies { try update(old, by: request) }
  }

  /// The client makes the key, so that it can repeat the call, and can store the secret before it counts.
  mutating func addKey(to user: StoredPrincipal, _ request: UserRequest) throws(AccessError) {
    let id: String = try request.accessKey()
    let held: [StoredAccessKey] = users.keys(of: user)
    if held.contains(where: { $0.id == id }) { return }
    guard users.records[StoredAccessKey.pathPrefix + id] == nil else { throw .invalid("That key id was used before.") }
    guard held.count(where: { $0.expiresAtMs > nowMs }) < AccessLimits.keysPerUserMax else {
      throw .invalid("\(user.path) has \(AccessLimits.keysPerUserMax) keys: revoke one first.")
    }
    // An expired key is kept while sessions that began with it may last.
    for key in held where key.expiresAtMs + UInt64(AccessLimits.sessionSeconds.upperBound) * 1_000 < nowMs {
      revoke(key)
    }
    try putKey(of: user, request)
  }

  /// Ends all keys of the user except the one that the request names.
  mutating func expireKeys(of user: StoredPrincipal, _ request: UserRequest) throws(AccessError) {
    let kept: StoredAccessKey = try key(of: user, request)
    let endMs: UInt64 = nowMs + UInt64(try request.seconds("OverlapSeconds", AccessLimits.lifetimeSeconds) ?? 0) * 1_000
    for var key in users.keys(of: user) where key.id != kept.id && key.expiresAtMs > endMs {
      key.expiresAtMs = endMs
      try put(key, as: key.path, version: key.version)
    }
  }

  /// Revokes the key that the request names, or else all keys of the user.
  mutating func revokeKeys(of user: StoredPrincipal, _ request: UserRequest) throws(AccessError) {
    guard request.json["AccessKeyId"] == nil else { return revoke(try key(of: user, request)) }
    for key in users.keys(of: user) { revoke(key) }
  }

  private func key(of user: StoredPrincipal, _ request: UserRequest) throws(AccessError) -> StoredAccessKey {
    let id: String = try request.accessKey()
    guard let key = users.key(id), key.userID == user.id else { throw .invalid("\(user.path) has no key \(id).") }
    return key
  }

  private mutating func putKey(of user: StoredPrincipal, _ request: UserRequest) throws(AccessError) {
    guard !user.isRole else { throw .invalid("A role has no keys: call AssumeRole.") }
    guard let secret = try request.text("SecretAccessKey"), (40...128).contains(secret.utf8.count) else {
      throw .invalid("A secret takes 40 to 128 characters.")
    }
    var key: StoredAccessKey = StoredAccessKey(
      id: try request.accessKey(), secret: secret, userPath: user.path, userID: user.id, createdAtMs: nowMs)
    if let seconds: Int = try request.seconds("LifetimeSeconds", AccessLimits.lifetimeSeconds) {
      key.expiresAtMs = nowMs + UInt64(seconds) * 1_000
    }
    try put(key, as: key.path, version: key.version)
  }

  /// No version is higher, so no region can undo it.
  private mutating func revoke(_ key: StoredAccessKey) {
    records.append(CatalogRecord(name: key.path, version: .max, bytes: []))
  }

  /// If two regions change a principal at once, the later change stays.
  private func nextVersion(of path: String) -> UInt64 { max(nowMs, (users.records[path]?.version ?? 0) + 1) }

  private mutating func put(_ value: some SealedValue, as name: String, version: UInt64) throws(AccessError) {
    let bytes: [UInt8] = value.sealed(by: users.seals.records, context: UserDirectory.context(name, version))
    guard bytes.count <= AccessLimits.recordBytesMax else {
      throw .invalid("The policies and tags of \(name) exceed \(AccessLimits.recordBytesMax >> 10) KB.")
    }
    let grows: Bool = bytes.count > users.records[name]?.bytes.count ?? 0
    guard !grows || users.records.size + bytes.count <= AccessLimits.directoryBytesMax else {
      throw .invalid("The list of users is full: delete some, or use a role with session tags for many of them.")
    }
    records.append(CatalogRecord(name: name, version: version, bytes: bytes))
  }
}
