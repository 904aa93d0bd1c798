internal import Client
internal import Items
package import OS
package import Topology

/// What the members of a ``FailoverGroup`` do now, by their own answers.
package struct FailoverRoles: Sendable {
  /// The raw values are in reports.
  enum Role: String { case primary, synchronous, replica }

  /// A server has no role unless it holds the leader's lease or streams from the holder.
  private(set) var roles: [String: Role] = [:]
  private var servers: [String] = []

  /// Nil during a failover.
  package var primary: String? { roles.first { $0.value == .primary }?.key }

  /// Whether all servers have a role, and one can take the primary's place.
  package var isSettled: Bool { hasSuccessor && roles.count == servers.count }

  var hasSuccessor: Bool { roles.values.contains(.synchronous) }

  var problems: [String] {
    if servers.isEmpty || hasSuccessor { return [] }
    return [primary == nil ? "PostgreSQL has no primary" : "PostgreSQL has no synchronous replica"]
  }

  package static func read(_ folder: DataFolder) async throws(CommandError) -> Self {
    let cluster = try ClusterDescription.ofRunning(folder)
    return await HTTPClient.during { await read(cluster, folder, $0) }
  }

  static func read(_ cluster: ClusterDescription, _ folder: DataFolder, _ http: HTTPClient) async -> Self {
    let servers = cluster.processes.filter { $0.role == .patroni }
    var found = Self()
    found.servers = servers.map(\.name)
    var answers: [(name: String, leads: Bool, page: JSONValue)] = []
    for server in servers {
      guard let answer = await ask(server, "/primary", folder, http), let page = try? JSONValue(parsing: answer.body)
      else { continue }
      answers.append((server.name, answer.status == 200, page))
    }
    // A primary that was paused claims its place for a moment, on an older timeline.
    let leader = answers.filter(\.leads).max { $0.page["timeline"]?.integer ?? 0 < $1.page["timeline"]?.integer ?? 0 }
    guard let leader else { return found }
    found.roles[leader.name] = .primary
    for stream in leader.page["replication"]?.elements ?? [] where stream["state"]?.text == "streaming" {
      guard let replica = answers.first(where: { $0.name == stream["application_name"]?.text }) else { continue }
      let isChosen = replica.page["sync_standby"]?.bool == true && stream["sync_state"]?.text == "sync"
      found.roles[replica.name] = isChosen ? .synchronous : .replica
    }
    return found
  }

  /// The servers that have a role, and the members of etcd that are part of a majority.
  func serving(among processes: [DescribedProcess], _ folder: DataFolder, _ http: HTTPClient) async -> [String] {
    var names = Array(roles.keys)
    for member in processes where member.role == .etcd {
      if await Self.ask(member, "/health", folder, http)?.status == 200 { names.append(member.name) }
    }
    return names
  }

  /// Why a member that was just started cannot be expected to serve.
  static func obstacle(to member: DescribedProcess, in cluster: ClusterDescription, _ folder: DataFolder) -> String? {
    let running = cluster.processes.filter { $0.role.isKept && $0.state(in: folder) == .up }
    if running.contains(where: { !cluster.faults.cuts(of: $0.name).isEmpty }) {
      return "some links are cut: it may not serve until they are healed"
    }
    if running.count(where: { $0.role == .etcd }) < 2 { return "it cannot serve before two members of etcd run" }
    return running.count { $0.role == member.role } < 2 ? "commits need a second server" : nil
  }

  private static func ask(
    _ member: DescribedProcess, _ path: String, _ folder: DataFolder, _ http: HTTPClient
  ) async -> HTTPResponse? {
    guard member.state(in: folder) == .up, let endpoint = Endpoint(member.details["patroni"] ?? member.address) else {
      return nil
    }
    let trusted = endpoint.reached(as: FailoverGroup.credentials(of: member.name, in: folder))
    return try? await http.get(path, from: trusted, timeoutMs: StatusReader.askTimeoutMs)
  }
}
