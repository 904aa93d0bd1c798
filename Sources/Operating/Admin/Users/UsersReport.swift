internal import Client
internal import Glibc
internal import Items
package import OS
package import Topology

/// What a command of `gantry users` prints.
package struct UsersReport: Sendable {
  package var text: String = ""
  var members: [String: JSONValue] = [:]
  package var warnings: [String] = []
  /// They get the change when they can be reached again.
  package var unconfirmedRegions: [String] = []
  /// The change ended the key that the command signs with, so the other regions could not be asked.
  package var hasEndedOwnKey: Bool = false

  package var json: String {
    var all: [String: JSONValue] = members
    all["warnings"] = .array(warnings.map { .text($0) })
    all["unconfirmedRegions"] = .array(unconfirmedRegions.map { .text($0) })
    let sorted: [(key: String, value: JSONValue)] = all.sorted { $0.key < $1.key }
    return JSONValue.object(sorted.map { JSONValue.Member(name: Array($0.key.utf8), value: $0.value) }).indented
  }

  /// The answer of `ListPrincipals`.
  static func list(_ answer: JSONValue) -> UsersReport {
    let (users, roles): ([JSONValue], [JSONValue]) = (answer["users"]?.elements ?? [], answer["roles"]?.elements ?? [])
    return UsersReport(
      text: (users + roles).flatMap(lines).joined(separator: "\n"),
      members: ["users": .array(users), "roles": .array(roles)])
  }

  private static func lines(of principal: JSONValue) -> [String] {
    var lines: [String] = [principal["arn"]?.text ?? ""]
    lines += entries(principal["policies"]).map { "  policy  \($0.name)" }
    lines += entries(principal["tags"]).map { "  tag     \($0.name)=\($0.text)" }
    for key in principal["keys"]?.elements ?? [] {
      let verb: String = key["expired"]?.bool == true ? "expired" : "expires"
      let end: String = key["expiresAt"]?.text.map { ", \(verb) \($0)" } ?? ""
      lines.append("  key     \(key["accessKeyId"]?.text ?? "")  created \(key["createdAt"]?.text ?? "")\(end)")
    }
    return lines
  }

  private static func entries(_ object: JSONValue?) -> [(name: String, text: String)] {
    guard case .object(let members)? = object else { return [] }
    return members.map { (String(decoding: $0.name, as: UTF8.self), $0.value.text ?? "") }
  }
}

/// Where a new access key goes: to a file, or into the report.
package struct KeyOutput: Sendable {
  private let path: String?
  /// The file from which the cluster's own commands or processes take this user's key.
  private let keptPath: String?

  /// Fails before a key is made if the file cannot take it.
  ///
  /// - Parameter folder: a key that this cluster keeps for the user is replaced, too.
  package init(_ path: String?, user: String, folder: DataFolder?) throws(CommandError) {
    let keys: KeyFolder? = folder.map { KeyFolder(of: $0) }
    let isKept: Bool = user == KeyFolder.administrator || keys?.users.contains(user) == true
    keptPath = isKept ? keys?.keyFile(of: user) : nil
    self.path = path.map(Files.absolute) ?? keptPath
    guard path != "-" else { throw CommandError("to print the key, leave out --output", exitCode: 2) }
    guard let given: String = path.map(Files.absolute) else { return }
    let parent: String = String(given[..<(given.lastIndex(of: "/") ?? given.startIndex)]) + "/"
    guard access(parent, W_OK) == 0 else { throw .system("cannot write in \(parent)", errno) }
    guard let status: stat = Files.status(given) else { return }
    guard status.st_mode & S_IFMT == S_IFREG, let old = try? AWSCredentials.read(given),
      old.accessKey.hasPrefix("GKIA"),
      old.profile == Files.text(given)
    else { throw CommandError("\(given) exists and is not a key file of Gantry; choose another name") }
  }

  /// The file may be the only copy of another user's key. A caller that may not list users cannot know.
  func refuseKey(ofOthersThan user: String, _ client: UsersClient) async throws(CommandError) {
    guard let path, path != keptPath, let old: AWSCredentials = try? AWSCredentials.read(path),
      let list: JSONValue = try? await client.call("ListPrincipals", [:])
    else { return }
    for other: JSONValue in list["users"]?.elements ?? [] {
      let keys: [JSONValue] = other["keys"]?.elements ?? []
      guard let name: String = other["name"]?.text, name != user,
        keys.contains(where: { $0["accessKeyId"]?.text == old.accessKey })
      else { continue }
      throw CommandError("\(path) holds a key of \(name); choose another name")
    }
  }

  func deliver(_ key: AWSCredentials, of user: String) throws(CommandError) -> UsersReport {
    var members: [String: JSONValue] = ["name": .text(user), "accessKeyId": .text(key.accessKey)]
    guard let path else {
      members["secretAccessKey"] = .text(key.secretKey)
      return UsersReport(text: "# The new key of \(user). It is not shown again.\n\(key.profile)", members: members)
    }
    try key.write(to: path)
    if let keptPath, keptPath != path { try key.write(to: keptPath) }
    members["file"] = .text(path)
    return UsersReport(text: "The new key of \(user), \(key.accessKey), is in \(path).", members: members)
  }
}
