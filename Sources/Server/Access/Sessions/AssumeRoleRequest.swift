import Policies

/// The checked fields of `AssumeRole`.
struct AssumeRoleRequest {
  let roleARN: String
  let name: String
  let seconds: Int
  let externalID: String?
  /// Empty if there is none.
  let policy: String
  let tags: [String: String]

  init(_ form: QueryForm) throws(AccessError) {
    var rest: [String: String] = form.fields.filter { $0.key != "Action" && $0.key != "Version" }
    roleARN = rest.removeValue(forKey: "RoleArn") ?? ""
    guard (20...2_048).contains(roleARN.utf8.count) else { throw .invalid("RoleArn takes the ARN of a role.") }
    name = rest.removeValue(forKey: "RoleSessionName") ?? ""
    try IdentityNames.check(name, as: "RoleSessionName", length: 2...64)
    seconds = rest.removeValue(forKey: "DurationSeconds").map { Int($0) ?? 0 } ?? AccessLimits.sessionSecondsDefault
    guard AccessLimits.sessionSeconds.contains(seconds) else { throw .invalid("DurationSeconds takes 900 to 43200.") }
    externalID = rest.removeValue(forKey: "ExternalId")
    policy = try Self.policy(rest.removeValue(forKey: "Policy"))
    tags = try Self.tags(&rest)
    // To ignore a field such as PolicyArns would give the session more than was asked for. An empty value is an empty list.
    if let unknown: String = rest.filter({ !$0.value.isEmpty }).keys.min() {
      throw .invalid("\(unknown.prefix(64)) is not supported by Gantry.")
    }
  }

  /// What the conditions of a policy may test.
  var context: [String: [String]] {
    var context: [String: [String]] = ["sts:RoleSessionName": [name]]
    context["sts:ExternalId"] = externalID.map { [$0] }
    if !tags.isEmpty { context["aws:TagKeys"] = tags.keys.sorted() }
    for (key, value) in tags { context["aws:RequestTag/\(key)"] = [value] }
    return context
  }

  private static func policy(_ text: String?) throws(AccessError) -> String {
    guard let text else { return "" }
    guard text.utf8.count <= AccessLimits.sessionPolicyBytesMax else {
      throw .invalid("Policy takes up to 2048 bytes.")
    }
    do {
      return try PolicyDocument.proposed(text, kind: .identity, name: "session", unwraps: false).text
    } catch {
      throw .invalid("\(error)", stsCode: "MalformedPolicyDocument")
    }
  }

  private static func tags(_ fields: inout [String: String]) throws(AccessError) -> [String: String] {
    var tags: [String: String] = [:]
    while let key: String = fields.removeValue(forKey: "Tags.member.\(tags.count + 1).Key") {
      let value: String = fields.removeValue(forKey: "Tags.member.\(tags.count + 1).Value") ?? ""
      guard tags.updateValue(value, forKey: key) == nil else { throw IdentityNames.duplicateTags }
    }
    try IdentityNames.check(tags: tags)
    return tags
  }
}
