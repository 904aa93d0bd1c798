internal import Client
internal import Items
package import Losses
package import OS
internal import Settings
internal import Topology

/// What to change of a user or a role.
package struct PrincipalEdit: Sendable {
  private var tags: [JSONValue.Member] = []
  private var policies: [JSONValue.Member] = []
  private var trust: String?
  package var sessionSecondsMax: Int?

  package init() {}

  /// Nil removes the tag.
  package mutating func tag(_ key: String, _ value: String?) {
    tags.append(JSONValue.Member(name: Array(key.utf8), value: .text(value)))
  }

  /// The policy gets the file's name without `.json`.
  package mutating func attach(_ path: String) throws(CommandError) {
    let file: Substring = path.split(separator: "/").last ?? ""
    let name: [UInt8] = Array((file.hasSuffix(".json") ? file.dropLast(5) : file).utf8)
    guard !policies.contains(where: { $0.name == name }) else {
      throw CommandError("two policies have the name \(file); rename one file", exitCode: 2)
    }
    policies.append(JSONValue.Member(name: name, value: .text(try Self.read(path))))
  }

  package mutating func detach(_ name: String) throws(CommandError) {
    guard !policies.contains(where: { $0.name == Array(name.utf8) }) else {
      throw CommandError("the policy \(name) is named twice; --policy alone replaces it", exitCode: 2)
    }
    policies.append(JSONValue.Member(name: Array(name.utf8), value: .null))
  }

  package mutating func setTrust(file path: String) throws(CommandError) { trust = try Self.read(path) }

  /// Lets these users assume the role, with any session tags.
  package mutating func setTrust(users: [String]) {
    let arns: [JSONValue] = users.map { .text($0.hasPrefix("arn:") ? $0 : "arn:aws:iam::000000000000:user/\($0)") }
    let statement: JSONValue = .members([
      "Effect": .text("Allow"), "Principal": .members(["AWS": .array(arns)]),
      "Action": .array([.text("sts:AssumeRole"), .text("sts:TagSession")]),
    ])
    trust = JSONValue.members(["Version": .text("2012-10-17"), "Statement": statement]).compact
  }

  /// What the edit takes away from a user or role, as `ListPrincipals` shows it. Nil: it may have anything.
  func losses(of principal: JSONValue?, _ owner: String) -> [Loss] {
    var losses = trust == nil ? [] : [Loss(.overwrite, "the trust policy of \(owner)", .named)]
    for (noun, list, changes) in [("policy", "policies", policies), ("tag", "tags", tags)] {
      for change in changes {
        let name = String(decoding: change.name, as: UTF8.self)
        guard principal == nil || principal?.member(list)?.member(name) != nil else { continue }
        losses.append(Loss(change.value == .null ? .delete : .overwrite, "the \(noun) \(name) of \(owner)", .named))
      }
    }
    return losses
  }

  var members: [String: JSONValue] {
    var members: [String: JSONValue] = ["Tags": .object(tags), "Policies": .object(policies)]
    if let trust { members["Trust"] = .text(trust) }
    if let sessionSecondsMax { members["SessionSecondsMax"] = .integer(sessionSecondsMax) }
    return members
  }

  private static func read(_ path: String) throws(CommandError) -> String {
    do { return try TextFile.text(path, bytesMax: 64 << 10, tooLarge: "so it is not a policy") } catch {
      throw CommandError("\(error)")
    }
  }
}

/// The commands of `gantry users` for one user or role.
package struct PrincipalCommands: Sendable {
  private let client: UsersClient
  private let kind: String
  private let name: String

  package init(_ client: UsersClient, _ name: String, isRole: Bool = false) {
    (self.client, self.name, kind) = (client, name, isRole ? "role" : "user")
  }

  package static func list(_ client: UsersClient) async throws(CommandError) -> UsersReport {
    .list(try await client.call("ListPrincipals", [:]))
  }

  package enum Change: Sendable {
    case delete
    case update(PrincipalEdit)
    /// Nil ends all keys.
    case endKey(String?)
  }

  /// What a change would take away. A caller that may not list users learns only what it has named.
  package func losses(_ change: Change) async -> [Loss] {
    let all = try? await client.call("ListPrincipals", [:]).member("\(kind)s")?.elements
    let principal = all?.first { $0["arn"]?.text?.lowercased().hasSuffix("/\(name.lowercased())") == true }
    guard all == nil || principal != nil else { return [] }
    let owner = "the \(kind) \(name)"
    switch change {
    case .delete: return [Loss(.delete, "\(owner) with its policies and keys", .named)]
    case .update(let edit): return edit.losses(of: principal, owner)
    case .endKey(let key):
      let ids = principal?["keys"]?.elements?.compactMap { $0["accessKeyId"]?.text } ?? key.map { [$0] }
      let ended = ids?.filter { key == nil || $0 == key }.map { "the key \($0)" } ?? ["the keys"]
      return ended.map { Loss(.forget, "\($0) of \(owner)", .named) }
    }
  }

  package func createUser(_ edit: PrincipalEdit, lifetimeSeconds: Int?, _ output: KeyOutput)
    async throws(CommandError) -> UsersReport
  {
    try await output.refuseKey(ofOthersThan: name, client)
    let receipt: JSONValue = try await client.call("CreatePrincipal", named(edit.members))
    let key: AWSCredentials = .random()
    let added: UsersReport = try await add(key, lifetimeSeconds: lifetimeSeconds)
    var report: UsersReport = try output.deliver(key, of: name)
    report.warnings = receipt["warnings"]?.elements?.compactMap(\.text) ?? []
    report.unconfirmedRegions = added.unconfirmedRegions
    return report
  }

  package func createRole(_ edit: PrincipalEdit) async throws(CommandError) -> UsersReport {
    try await change("CreatePrincipal", edit.members, done: "Created")
  }

  package func update(_ edit: PrincipalEdit) async throws(CommandError) -> UsersReport {
    try await change("UpdatePrincipal", edit.members, done: "Updated")
  }

  package func delete() async throws(CommandError) -> UsersReport {
    warningOfLockout(try await change("DeletePrincipal", [:], done: "Deleted"))
  }

  /// - Parameter key: nil revokes all keys of the user.
  package func revoke(key: String?) async throws(CommandError) -> UsersReport {
    guard let key else { return warningOfLockout(try await change("RevokeKeys", [:], done: "Revoked all keys of")) }
    return try await change("RevokeKeys", ["AccessKeyId": .text(key)], done: "Revoked the key \(key) of")
  }

  /// The earlier keys get their end only when the new key works in every region, and its file is written.
  package func rotate(overlapSeconds: Int, lifetimeSeconds: Int?, _ output: KeyOutput) async throws(CommandError)
    -> UsersReport
  {
    try await output.refuseKey(ofOthersThan: name, client)
    let key: AWSCredentials = .random()
    if let region: String = try await add(key, lifetimeSeconds: lifetimeSeconds).unconfirmedRegions.first {
      _ = try await client.call("RevokeKeys", named(["AccessKeyId": .text(key.accessKey)]))
      throw CommandError("\(region) did not confirm the new key, so \(name) keeps its keys; try again later")
    }
    var report: UsersReport = try output.deliver(key, of: name)
    let members: [String: JSONValue] = [
      "AccessKeyId": .text(key.accessKey), "OverlapSeconds": .integer(overlapSeconds),
    ]
    let expired: UsersReport = try await client.change("ExpireKeys", named(members))
    (report.unconfirmedRegions, report.hasEndedOwnKey) = (expired.unconfirmedRegions, expired.hasEndedOwnKey)
    return report
  }

  /// For a change that leaves this principal without any key.
  private func warningOfLockout(_ report: UsersReport) -> UsersReport {
    guard kind == "user", name == KeyFolder.administrator else { return report }
    var warned: UsersReport = report
    warned.warnings.append(
      "drills and commands with --data sign as \(name), so they are refused from now on. To give this user a new key "
        + "and all rights, run: gantry users enrol")
    return warned
  }

  private func add(_ key: AWSCredentials, lifetimeSeconds: Int?) async throws(CommandError) -> UsersReport {
    var members: [String: JSONValue] = ["AccessKeyId": .text(key.accessKey), "SecretAccessKey": .text(key.secretKey)]
    if let lifetimeSeconds { members["LifetimeSeconds"] = .integer(lifetimeSeconds) }
    return try await client.change("AddKey", named(members))
  }

  private func change(_ operation: String, _ members: [String: JSONValue], done: String) async throws(CommandError)
    -> UsersReport
  {
    var report: UsersReport = try await client.change(operation, named(members))
    let arn: String = "arn:aws:iam::000000000000:\(kind)/\(name)"
    report.text = "\(done) \(arn)"
    report.members = ["name": .text(name), "arn": .text(arn)]
    return report
  }

  private func named(_ members: [String: JSONValue]) -> [String: JSONValue] {
    members.merging(["Kind": .text(kind), "Name": .text(name)]) { $1 }
  }
}
