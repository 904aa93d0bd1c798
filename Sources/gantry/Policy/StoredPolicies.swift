internal import Admin
internal import Client
internal import Items
internal import Policies

/// What a cluster holds about a user, a role, a table or a stream.
struct StoredPolicies {
  var id: String = ""
  /// By their names in lower case.
  var tags: [String: String] = [:]
  var policies: [PolicyDocument] = []
  /// For a role it is the trust policy.
  var resourcePolicy: PolicyDocument?

  init() {}

  init(of name: String, isRole: Bool, _ target: UsersTarget) async throws {
    let found: JSONValue = try await target.call("GetPrincipal", ["Kind": isRole ? "role" : "user", "Name": name])
    id = found["id"]?.text ?? ""
    for tag in Self.texts(found["tags"]) { tags[tag.name.lowercased()] = tag.text }
    policies = try Self.texts(found["policies"]).map {
      try PolicyDocument(Array($0.text.utf8), kind: .identity, name: $0.name)
    }
    if case .string(let text)? = found["trust"] {
      resourcePolicy = try PolicyDocument(text, kind: .trust, name: "the trust policy")
    }
  }

  init(resource arn: String, _ target: UsersTarget) async throws {
    let path: [Substring] = arn.split(separator: "/")
    if path.count == 2, path[0].hasSuffix(":role") {
      try await self.init(of: String(path[1]), isRole: true, target)
      return
    }
    self.init()
    guard path.count >= 2, path[0].hasSuffix(":table"), !arn.contains("*") else { return }
    let isStream: Bool = path.count == 4 && path[2] == "stream"
    let owner: String = isStream ? arn : "\(path[0])/\(path[1])"
    if case .string(let text)? = try await Self.ask("GetResourcePolicy", about: owner, target)["Policy"] {
      resourcePolicy = try PolicyDocument(text, kind: .resource, name: "the resource policy")
    }
    guard !isStream else { return }
    for tag in try await Self.ask("ListTagsOfResource", about: owner, target)["Tags"]?.elements ?? [] {
      tags[tag["Key"]?.text?.lowercased() ?? ""] = tag["Value"]?.text
    }
  }

  /// Null if the resource or its policy does not exist.
  private static func ask(_ operation: String, about arn: String, _ target: UsersTarget) async throws -> JSONValue {
    let users: UsersClient = try target.client()
    let credentials: AWSCredentials? = target.endpoint == nil ? nil : try AWSCredentials()
    let body: [UInt8] = JSONValue.members(["ResourceArn": .text(arn)]).serialized
    do {
      let answer: [UInt8] = try await HTTPClient.during { (http) async throws(CallError) -> [UInt8] in
        try await DynamoClient(endpoints: users.endpoints, region: users.region, credentials: credentials, http: http)
          .call(operation, body: body)
      }
      return try JSONValue(parsing: answer)
    } catch let error as CallError where ["PolicyNotFoundException", "ResourceNotFoundException"].contains(error.code) {
      return .null
    }
  }

  private static func texts(_ object: JSONValue?) -> [(name: String, text: String)] {
    guard case .object(let members)? = object else { return [] }
    return members.map { (String(decoding: $0.name, as: UTF8.self), $0.value.text ?? "") }
  }
}
