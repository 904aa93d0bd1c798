package import Client
internal import Items
internal import KeyRings
package import OS
package import Settings
package import Topology

/// Gives a cluster its first users, or its administrator a way back in. It signs with a key that the ring derives.
package struct Enrolment: Sendable {
  private let client: UsersClient

  package init(_ ring: AuthenticationSettings.Ring, endpoints: [Endpoint], region: String) throws(CommandError) {
    let name: String = AuthenticationSettings.enrolmentAccessKey
    let key: [UInt8]
    do { key = try KeyRing.open(ring.file, master: ring.master, create: false).key(for: name) } catch {
      throw CommandError("\(error)")
    }
    let secret: String = String(decoding: Base64.encode(key), as: UTF8.self)
    client = UsersClient(
      endpoints: endpoints, region: region, credentials: AWSCredentials(accessKey: name, secretKey: secret))
  }

  /// For a running local cluster.
  package init(of folder: DataFolder) throws(CommandError) {
    let cluster: UsersClient = try UsersClient(of: folder, region: nil)
    guard let ring = folder.usersRing else { throw UsersClient.noAuthentication }
    try self.init(ring, endpoints: cluster.endpoints, region: cluster.region)
  }

  package static func createRing(_ ring: AuthenticationSettings.Ring) throws(CommandError) -> UsersReport {
    do { _ = try KeyRing.open(ring.file, master: ring.master, create: true) } catch {
      throw CommandError("\(error)")
    }
    return UsersReport(
      text: "The ring is in \(ring.file). Copy it to every coordinator.", members: ["file": .text(ring.file)])
  }

  /// Gives the administrator a new key, and replaces its policies by one that allows everything.
  package func administrator(_ output: KeyOutput) async throws(CommandError) -> UsersReport {
    let key: AWSCredentials = .random()
    _ = try await run([(.administrator, key)])
    return try output.deliver(key, of: KeyFolder.administrator)
  }

  /// Returns whether anything changed.
  package func run(_ users: [(user: EnrolledUser, key: AWSCredentials)]) async throws(CommandError) -> Bool {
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
  package var usersRing: AuthenticationSettings.Ring? {
    let coordinator: DescribedProcess? = (try? ClusterDescription.load(self))?.processes.first {
      $0.role == .coordinator
    }
    return coordinator.flatMap { try? CoordinatorSettings.load(path: settingsPath(of: $0.name)).authentication.ring }
  }
}
