package import Client
package import OS
internal import Supervisor
package import Topology

/// Waits for processes to serve.
package struct Readiness: Sendable {
  /// Short, because a start should take well under a second; a refused connection costs little.
  static let pollMs = 8
  package static let timeoutMs = 60_000
  /// A server under Patroni may have to wait for an election, and then be rewound.
  static let failoverTimeoutMs = 180_000
  static let failoverPollMs = 400
  /// A sink first loads its table.
  package static let sinkTimeoutMs = 30_000
  /// Before it is asked whether a node that is late or dead matters at all.
  static let patienceMs = 1_000
  static let lastLines = 15

  /// What a process answers 200 to.
  package enum Level: String {
    /// It runs; its links may be down.
    case started = "/healthz"
    /// Its shards have leaders, and it has found them.
    case serving = "/readyz"
  }

  package let folder: DataFolder
  package let http: HTTPClient

  package init(folder: DataFolder, http: HTTPClient) {
    self.folder = folder
    self.http = http
  }

  /// Returns when every process, or each of `names`, is that far. Of all, clients are left out: they need their table and
  /// stream first. Nodes that leave the cluster, or are still to come to it, are not waited for either.
  package func wait(for names: [String]? = nil, until level: Level = .serving) async throws(CommandError) {
    let start = ContinuousClock.now
    var others: Set<String> = []
    while true {
      guard let description = try ClusterDescription.load(folder) else { throw Self.takenDown }
      let named = description.processes.filter {
        names?.contains($0.name) ?? (!$0.role.isClient && !others.contains($0.name))
      }
      let dead = named.filter { !($0.identity?.isAlive ?? false) }
      let living = named.filter { !dead.contains($0) }
      var missing = await late(living.filter { !$0.role.isKept }, level)
      let limitMs = missing.isEmpty ? Self.failoverTimeoutMs : Self.timeoutMs
      if missing.isEmpty, level == .serving {
        missing = await late(members: living.filter(\.role.isKept), of: description)
      }
      if missing.isEmpty && dead.isEmpty { return }
      let elapsed = ContinuousClock.now - start
      let isEarly = elapsed < .milliseconds(Self.patienceMs)
      if names == nil, !dead.isEmpty || !isEarly {
        let late = dead + living.filter { missing.contains($0.name) }
        others.formUnion(await MemberRemains.dispensable(among: late, folder, http))
      }
      if names != nil, level == .serving, !isEarly { try await checkMembers(among: living) }
      // As long as no other node answers, nobody knows whether a dead node matters.
      let lost = dead.filter { !others.contains($0.name) && !(names == nil && isEarly && $0.role == .node) }
      if let first = lost.first { throw death(of: first.name) }
      guard elapsed < .milliseconds(limitMs) else { throw lateness(of: missing, limitMs) }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
  }

  /// A node that has left the cluster never becomes ready.
  private func checkMembers(among processes: [DescribedProcess]) async throws(CommandError) {
    for node in processes where node.role == .node {
      guard let view: MembersView = await MemberChange(folder: folder, http: http, node: node).members(),
        view.version > 0, !view.lists(node, folder)
      else { continue }
      throw CommandError(
        "\(node.name) runs but is not a member; unless it is being added right now, remove it with: "
          + folder.command("drain \(node.name)"))
    }
    try? await TaskTimer.sleep(for: .milliseconds(MemberChange.pollMs))
  }

  private func lateness(of names: [String], _ limitMs: Int) -> CommandError {
    let nodes: [DescribedProcess] = (try? ClusterDescription.load(folder))?.clusters.flatMap(\.nodes) ?? []
    let empty: [String] = nodes.filter { !$0.holdsReplicas }.map(\.name)
    let hint: String = empty.isEmpty ? "" : "; these nodes have no data: \(empty.joined(separator: ", "))"
    return CommandError(
      "\(names.joined(separator: ", ")) did not become ready in \(limitMs / 1_000) s\(hint); see "
        + folder.command("logs NAME") + (empty.count > 1 ? "\n" + folder.salvageAdvice : ""))
  }

  /// Whether the process serves by then; throws where it ends.
  package func isServing(_ name: String, withinMs timeoutMs: Int) async throws(CommandError) -> Bool {
    let deadline = ContinuousClock.now + .milliseconds(timeoutMs)
    while ContinuousClock.now < deadline {
      guard let process = try ClusterDescription.load(folder)?.process(named: name) else { throw Self.takenDown }
      guard process.identity?.isAlive ?? false else { throw death(of: name) }
      if await has(process, reached: .serving) { return true }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
    return false
  }

  /// What is known of a process that ended when it should not have.
  private func death(of name: String) -> CommandError {
    let lines = ChildLog.lastLines(folder.logPath(of: name), count: Self.lastLines)
    let quoted = lines.isEmpty ? "it wrote nothing" : "its last lines were:\n  " + lines.joined(separator: "\n  ")
    return CommandError("\(name) exited during startup; \(quoted)")
  }

  private func late(_ processes: [DescribedProcess], _ level: Level) async -> [String] {
    await withTaskGroup(of: String?.self) { group in
      for process in processes {
        group.addTask { await has(process, reached: level) ? nil : process.name }
      }
      var names: [String] = []
      for await name in group { if let name { names.append(name) } }
      return names.sorted()
    }
  }

  /// A server counts only once the group could survive a failure.
  private func late(members: [DescribedProcess], of cluster: ClusterDescription) async -> [String] {
    guard !members.isEmpty else { return [] }
    try? await TaskTimer.sleep(for: .milliseconds(Self.failoverPollMs))
    let roles = await FailoverRoles.read(cluster, folder, http)
    let serving = await roles.serving(among: members, folder, http)
    return members.filter { !serving.contains($0.name) || $0.role == .patroni && !roles.hasSuccessor }.map(\.name)
  }

  private func has(_ process: DescribedProcess, reached level: Level) async -> Bool {
    if process.role == .postgres { return PostgresServer(folder, process.name).isReady(process.identity) }
    guard let endpoint = process.adminEndpoint else { return false }
    // What a service lacks may come only later, as the tiers do in a restore.
    let path = process.role.isClient && level == .serving ? "/startedz" : level.rawValue
    let response = try? await http.get(path, from: endpoint, timeoutMs: 1_000)
    return response?.status == 200
  }

  package static let takenDown = CommandError("the cluster was taken down while it started")
}
