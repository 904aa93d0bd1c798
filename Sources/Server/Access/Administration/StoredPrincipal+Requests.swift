import Items
import Policies

extension StoredPrincipal {
  mutating func changeTags(by request: UserRequest) throws(AccessError) {
    for (key, value) in try request.changes("Tags") {
      let held: String? = tags.keys.first { $0.lowercased() == key.lowercased() }
      guard held != nil || value != nil else { throw .invalid("\(path) has no such tag.") }
      tags[held ?? key] = value
      try IdentityNames.check(tags: tags)
    }
  }

  mutating func changePolicies(by request: UserRequest) throws(AccessError) {
    for (name, text) in try request.changes("Policies") {
      try IdentityNames.check(name, as: "The name of a policy", length: 1...128)
      guard let text else {
        guard policies.removeValue(forKey: name) != nil else { throw .invalid("\(path) has no policy \(name).") }
        continue
      }
      do { policies[name] = try PolicyDocument.proposed(text, kind: .identity, name: name).text } catch {
        throw .invalid("\(error)")
      }
    }
  }

  mutating func changeTrust(by request: UserRequest) throws(AccessError) {
    if let text: String = try request.text("Trust") {
      do { trust = try PolicyDocument.proposed(text, kind: .trust, name: "trust").text } catch {
        throw .invalid("\(error)")
      }
    }
    sessionSecondsMax = try request.seconds("SessionSecondsMax", AccessLimits.sessionSeconds) ?? sessionSecondsMax
    guard isRole != trust.isEmpty else { throw .invalid("A role needs a trust policy, and a user has none.") }
  }

  /// Without secrets.
  func json(in users: UserDirectory, nowMs: UInt64) -> JSONValue {
    let keys: [JSONValue] = users.keys(of: self).map { (key: StoredAccessKey) -> JSONValue in
      let end: JSONValue = key.expiresAtMs == StoredAccessKey.never ? .null : .of(timeMs: key.expiresAtMs)
      return .members([
        "accessKeyId": .text(key.id), "createdAt": .of(timeMs: key.createdAtMs), "expiresAt": end,
        "expired": .bool(key.expiresAtMs <= nowMs),
      ])
    }
    let trusted: JSONValue = isRole ? .text(trust) : .null
    let longest: JSONValue = isRole ? .integer(sessionSecondsMax) : .null
    return .members([
      "name": .text(name), "id": .text(id), "arn": .text(arn), "createdAt": .of(timeMs: createdAtMs),
      "tags": .of(texts: tags), "policies": .of(texts: policies), "keys": .array(keys), "trust": trusted,
      "sessionSecondsMax": longest,
    ])
  }
}
