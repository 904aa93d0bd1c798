internal import Client
internal import Items
internal import OS
internal import Topology

/// How a change went.
struct MemberProgress: Sendable {
  /// Nothing was left to be moved.
  static let none = MemberProgress(moved: 0, durationMs: 0)

  var moved: Int
  var durationMs: Int

  var text: String {
    let seconds = Double(durationMs / 100) / 10
    return moved == 1 ? "1 replica moved in \(seconds) s" : "\(moved) replicas moved in \(seconds) s"
  }
}

/// One change of a region's members: asked for, then followed.
struct MemberChange: Sendable {
  static let askTimeoutMs = 30_000
  /// Without a replica moved for so long the command gives up; the cluster goes on.
  static let standstillMs = 120_000
  static let pollMs = 50
  static let healthTimeoutMs = 10_000

  let folder: DataFolder
  let http: HTTPClient
  /// The node that comes or leaves.
  let node: DescribedProcess
  /// Noted at the start: another command may take the node out meanwhile.
  private let regionName: String?

  init(folder: DataFolder, http: HTTPClient, node: DescribedProcess) {
    self.folder = folder
    self.http = http
    self.node = node
    regionName = (try? ClusterDescription.load(folder))?.region(with: node.name)?.name
  }

  /// - Parameter zone: nil keeps the zone of a node that is a member already.
  func member(_ process: DescribedProcess, zone: String? = nil) -> [(String, JSONValue)] {
    [
      ("node", .integer(process.node)), ("name", .text(process.name)), ("address", .text(process.address)),
      ("zone", .text(zone)),
    ]
  }

  func json(_ members: [(String, JSONValue)]) -> JSONValue {
    .object(members.map { .init(name: Array($0.0.utf8), value: $0.1) })
  }

  /// The nodes of the node's region.
  private func allNodes() throws(CommandError) -> [DescribedProcess] {
    try ClusterDescription.ofRunning(folder).clusters.first { $0.name == regionName }?.nodes ?? []
  }

  /// Those that run.
  private func nodes() throws(CommandError) -> [DescribedProcess] {
    try allNodes().filter { $0.state(in: folder) == .up }
  }

  /// Why a move that is under way cannot end now; nil where nothing speaks against it.
  private func obstacle(to moves: [MembersView.Move]) throws(CommandError) -> String? {
    for process in try allNodes() where moves.contains(where: { $0.to == process.node }) {
      let state = process.state(in: folder)
      if state == .up {
        guard try hasFullDisk(process) else { continue }
        return "the disk of \(process.name) is full, and a replica waits for it"
      }
      return "\(process.name) is \(state.rawValue), and a replica waits for it: \(state.remedy) it with: "
        + folder.command("\(state.remedy) \(process.name)")
    }
    return nil
  }

  private func hasFullDisk(_ process: DescribedProcess) throws(CommandError) -> Bool {
    let isFaulty = try ClusterDescription.ofRunning(folder).faults.disks.contains {
      $0.name == process.name && $0.isFull
    }
    return isFaulty || Files.freeBytes(process.dataDir).map { $0 < DataFolder.freeBytesMin } ?? false
  }

  /// What became of asking for a change.
  enum Outcome {
    /// It is under way or done, which shows in the members of that version.
    case accepted(version: Int)
    case refused(String)
  }

  func ask(_ change: String, _ fields: [(String, JSONValue)]) async throws(CommandError) -> Outcome {
    let body = Array(json([("change", .text(change))] + fields).compact.utf8)
    let deadline = ContinuousClock.now + .milliseconds(Self.askTimeoutMs)
    while ContinuousClock.now < deadline {
      for process in try nodes() {
        guard let endpoint = process.adminEndpoint,
          let response = try? await http.post("/members", body: body, to: endpoint, timeoutMs: 5_000),
          response.status == 200, let json = try? JSONValue(parsing: response.body)
        else { continue }
        switch json["result"]?.text {
        case "done": return .accepted(version: json["version"]?.integer ?? 1)
        case "refused": return .refused(json["reason"]?.text ?? "the change is refused")
        default: continue
        }
      }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
    throw CommandError(
      "no node answers for the metadata group, so the outcome of the change is unknown: see "
        + "\(folder.command("status")), and run the command again")
  }

  /// What the node knows that knows most.
  func members() async -> MembersView? {
    var newest: MembersView?
    for process in (try? nodes()) ?? [] {
      guard let endpoint = process.adminEndpoint,
        let response = try? await http.get("/members", from: endpoint, timeoutMs: 1_000), response.status == 200,
        let view = try? JSONCoding.decode(MembersView.self, from: response.body)
      else { continue }
      if view.version >= newest?.version ?? 0 { newest = view }
    }
    return newest
  }

  /// What the nodes say once one of them knows that version.
  func members(from version: Int) async throws(CommandError) -> MembersView {
    let deadline = ContinuousClock.now + .milliseconds(Self.askTimeoutMs)
    while ContinuousClock.now < deadline {
      if let view = await members(), view.version >= version { return view }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
    throw CommandError("no node reports the cluster's members: see \(folder.command("status"))")
  }

  /// Throws if the moves have ended because the new node died, or another command gave it up.
  func checkJoined(_ new: DescribedProcess, from version: Int) async throws(CommandError) {
    let view: MembersView = try await members(from: version)
    if let repair = view.members.first(where: { $0.node == new.node })?.repair { throw CommandError(repair) }
    guard view.lists(new, folder), !view.isLeaving(new) else {
      throw CommandError(
        "\(new.name) is not a member: another command has drained or replaced it; see \(folder.command("status"))")
    }
  }

  /// Throws once that cluster was taken down, or was started again since.
  private func check(_ cluster: ClusterDescription) throws(CommandError) {
    if let now = try ClusterDescription.load(folder), now.supervisor == cluster.supervisor { return }
    throw CommandError(
      "the cluster was taken down while replicas were moving for \(node.name); they resume at the next start: "
        + folder.command("up --topology \(ShellWord.quoted(cluster.topology))"))
  }

  /// Returns when every replica has moved, as the members of that version or later say.
  func follow(from first: Int, _ progress: @Sendable (String) -> Void) async throws(CommandError) -> MemberProgress {
    let start = ContinuousClock.now
    let cluster = try ClusterDescription.ofRunning(folder)
    var (moved, ended, since) = (0, 0, start)
    var (told, obstacle): (String?, String?)
    while true {
      try check(cluster)
      if let view = await members() {
        // Where the cluster was taken down, the next check says so.
        let found = try? self.obstacle(to: view.moves)
        if let found, found != obstacle { progress(found) }
        obstacle = found
        // Splits raise the version too, so only moves show progress.
        if view.moved != ended { (ended, since) = (view.moved, .now) }
        moved = max(moved, view.plan == nil ? moved : view.moved + view.moves.count)
        guard view.plan != nil || view.version < first else {
          return MemberProgress(moved: moved, durationMs: Int((ContinuousClock.now - start) / .milliseconds(1)))
        }
        if let text = view.text, text != told {
          progress(text)
          told = text
        }
      }
      guard ContinuousClock.now - since < .milliseconds(Self.standstillMs) else {
        throw CommandError(
          "no replica has moved for \(Self.standstillMs / 1_000) s: "
            + (obstacle ?? "see \(folder.command("status"))") + "\nWhen that is fixed, run this command again.")
      }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
  }

  /// Refuses to wait for ever: where shards have one copy, that of a node that is down can come from nowhere else.
  static func checkCopies(
    of name: String, in status: ClusterStatus, _ region: ClusterStatus.Region?
  ) throws(CommandError) {
    guard let process = status.processes.first(where: { $0.described.name == name }), process.state != .up
    else { return }
    let nodes = status.processes.filter { $0.described.role == .node && $0.region == process.region }
    let groups = (region?.groups ?? []).filter { !$0.replicas.isEmpty }
    // Where nobody tells of groups, others may have copies too.
    guard groups.isEmpty ? nodes.count == 1 : groups.allSatisfy({ $0.replicas.count == 1 }) else { return }
    throw CommandError(
      "\(name) is \(process.state.rawValue) and has the only copy of its data: \(process.state.remedy) it first"
        + (process.state == .paused ? "" : ", or restore a backup into a new cluster"))
  }

  /// Refuses to begin what would put a majority at risk: every other node is to run, and every replica on it to be whole.
  /// Soon after a start replicas may still have to catch up, so these get some time.
  func checkOthers(butFor names: [String]) async throws(CommandError) {
    let deadline = ContinuousClock.now + .milliseconds(Self.healthTimeoutMs)
    while let problem = try await unhealthyReplica(butFor: names) {
      guard ContinuousClock.now < deadline else {
        throw CommandError(
          "\(problem) is not healthy: with \(node.name) leaving too, its majority would be at risk; wait until it is, see "
            + folder.command("status"))
      }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
  }

  /// Whether the node is dead and every group still has a majority of running replicas. Its leaving then costs no group a
  /// vote, so other dead nodes are no obstacle.
  private func isDeadAndSpare(_ status: ClusterStatus, _ region: ClusterStatus.Region?) -> Bool {
    guard status.processes.contains(where: { $0.described.name == node.name && $0.state == .down }),
      let region, region.copies > 0, !region.groups.isEmpty
    else { return false }
    return region.groups.allSatisfy { group in
      group.replicas.count { !["unknown", "learner"].contains($0.role) } > region.copies(of: group) / 2
    }
  }

  /// Throws where another node does not run and is needed.
  private func unhealthyReplica(butFor excused: [String]) async throws(CommandError) -> String? {
    let status = try await StatusReader(folder).read(checksums: false)
    let region: ClusterStatus.Region? = status.regions.first { $0.name == regionName }
    try Self.checkCopies(of: node.name, in: status, region)
    var names: [String] = excused
    if isDeadAndSpare(status, region) {
      names += status.processes.filter { $0.state == .down }.map(\.described.name)
    }
    for process in status.processes
    where process.region == region?.name && process.described.role == .node && process.state != .up {
      if names.contains(process.described.name) { continue }
      // With both nodes down, the command for the other node may be refused in the same way.
      let areBothDown: Bool =
        process.state == .down && status.processes.contains { $0.described.name == node.name && $0.state == .down }
      let lastResort: String =
        areBothDown
        ? ". If neither node can start, restore from the archive; see: gantry cluster restore --help\n"
          + folder.salvageAdvice : ""
      throw CommandError(
        "\(process.described.name) is \(process.state.rawValue): with \(node.name) leaving too, a majority of the replicas "
          + "would be at risk; \(process.state.remedy) it first"
          + (process.state == .paused ? "" : ", or replace it") + lastResort)
    }
    if let emptied: String = region?.emptied.first(where: { !names.contains($0) }) {
      return "\(emptied), which has no data,"
    }
    for group in region?.groups ?? [] {
      let what = group.id == 0 ? "the metadata group" : "shard \(group.id)"
      for replica in group.replicas where !names.contains(replica.node) && !replica.isHealthy {
        // The group is whole without a replica that is on its way.
        let number = region?.members?.members.first { $0.name == replica.node }?.node
        if region?.members?.isSpreading(group.id, on: number) == true { continue }
        return "\(replica.node)'s replica of \(what)"
      }
    }
    return nil
  }
}
