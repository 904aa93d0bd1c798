package import Client
internal import Items
internal import KeyRings
package import Settings

/// A user that the holder of the key ring makes.
struct EnrolledUser: Sendable {
  var name: String
  var actions: [String]
  var resources: [String]

  static let administrator: EnrolledUser = EnrolledUser(name: KeyFolder.administrator, actions: ["*"], resources: ["*"])

  static func name(ofProcess process: String) -> String { "gantry-\(process)" }

  var policy: String {
    let statement: JSONValue = .members([
      "Effect": .text("Allow"), "Action": .array(actions.map { .text($0) }),
      "Resource": .array(resources.map { .text($0) }),
    ])
    return JSONValue.members(["Version": .text("2012-10-17"), "Statement": statement]).compact
  }
}

extension EnrolledUser {
  init(process: String, table: String, writes: Bool) {
    let reads: [String] = [
      "DescribeTable", "GetItem", "BatchGetItem", "Query", "Scan", "DescribeStream", "GetShardIterator", "GetRecords",
    ]
    let more: [String] =
      writes
      ? ["PutItem", "UpdateItem", "DeleteItem", "BatchWriteItem", "ConditionCheckItem"]
      : ["ListStreams"]
    let arn: String = "arn:aws:dynamodb:*:*:table/\(table)"
    self.init(
      name: Self.name(ofProcess: process), actions: (reads + more).map { "dynamodb:\($0)" },
      resources: [arn, "\(arn)/*"])
  }
}

/// Gives a cluster its first users, or its administrator a way back in. It signs with a key that the ring derives.
package struct Enrolment: Sendable {
  private let client: UsersClient

  package init(_ ring: AuthenticationSettings.Ring, endpoints: [Endpoint], region: String) throws(SupervisorError) {
    let name: String = AuthenticationSettings.enrolmentAccessKey
    let key: [UInt8]
    do { key = try KeyRing.open(ring.file, master: ring.master, create: false).key(for: name) } catch {
      throw SupervisorError("\(error)")
    }
    let secret: String = String(decoding: Base64.encode(key), as: UTF8.self)
    client = UsersClient(
      endpoints: endpoints, region: region, credentials: AWSCredentials(accessKey: name, secretKey: secret))
  }

  /// For a running local cluster.
  package init(of folder: DataFolder) throws(SupervisorError) {
    let cluster: UsersClient = try UsersClient(of: folder, region: nil)
    guard let ring = folder.usersRing else { throw UsersClient.noAuthentication }
    try self.init(ring, endpoints: cluster.endpoints, region: cluster.region)
  }

  package static func createRing(_ ring: AuthenticationSettings.Ring) throws(SupervisorError) -> UsersReport {
    do { _ = try KeyRing.open(ring.file, master: ring.master, create: true) } catch {
      throw SupervisorError("\(error)")
    }
    return UsersReport(
      text: "The ring is in \(ring.file). Copy it to every coordinator.", members: ["file": .text(ring.file)])
  }

  /// Gives the administrator a new key, and replaces its policies by one that allows everything.
  package func administrator(_ output: KeyOutput) async throws(SupervisorError) -> UsersReport {
    let key: AWSCredentials = .random()
    _ = try await run([(.administrator, key)])
    return try output.deliver(key, of: KeyFolder.administrator)
  }

  /// Returns whether anything changed.
  func run(_ users: [(user: EnrolledUser, key: AWSCredentials)]) async throws(SupervisorError) -> Bool {
    let list: [JSONValue] = users.map { (user: EnrolledUser, key: AWSCredentials) -> JSONValue in
      .members([
        "Name": .text(user.name), "Policies": .members(["enrolled": .text(user.policy)]),
        "AccessKeyId": .text(key.accessKey), "SecretAccessKey": .text(key.secretKey),
      ])
    }
    return try await client.call("Enrol", ["Users": .array(list)])["change"] != .object([])
  }
}

extension DataFolder {
  /// Nil unless the cluster runs with authentication.
  var usersRing: AuthenticationSettings.Ring? {
    let coordinator: DescribedProcess? = (try? ClusterDescription.load(self))?.processes.first {
      $0.role == .coordinator
    }
    return coordinator.flatMap { try? CoordinatorSettings.load(path: settingsPath(of: $0.name)).authentication.ring }
  }
}

extension ClusterUp {
  /// Returns whether a user or a policy is new.
  func enrol() async throws(SupervisorError) -> Bool {
    guard folder.usersRing != nil else { return false }
    let keys: KeyFolder = KeyFolder(of: folder)
    var users: [(user: EnrolledUser, key: AWSCredentials)] = []
    for user in topology.enrolledUsers where keys.users.contains(user.name) {
      users.append((user, try .read(keys.keyFile(of: user.name))))
    }
    return try await Enrolment(of: folder).run(users)
  }
}
