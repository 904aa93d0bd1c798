package import Client
internal import Items
package import OS
internal import Settings
package import Topology

/// Finishes what an `add`, `drain` or `replace` left that was broken off: the command killed, the supervisor killed, the
/// machine off.
///
/// The metadata group moves replicas whether or not anybody waits for it, and its list of members is the one record of how
/// far a change is. All else that a command does concerns processes, and follows from that list:
/// ```
/// a node of state.json            in the list of members   what remains to be done
/// was made, and not asked for     no                       take it out
/// replicas move to or from it     yes, and there is a plan wait for them
/// has come                        yes                      nothing
/// has left                        no                       take it out
/// ```
/// So no further step has to be written down. ``clear()`` and the end of ``finish()`` need ``CommandLock/Kind/alone``: the
/// node that another command has just made is no member yet.
package struct MemberRemains: Sendable {
  package let folder: DataFolder
  package let http: HTTPClient
  package let progress: @Sendable (String) -> Void
  /// Ends the line about a node that never joined.
  package var advice: String = ""

  package init(
    folder: DataFolder, http: HTTPClient, progress: @escaping @Sendable (String) -> Void, advice: String = ""
  ) {
    self.folder = folder
    self.http = http
    self.progress = progress
    self.advice = advice
  }

  /// Takes out every node that is no member, and returns their names.
  package func clear() async throws(CommandError) -> [String] {
    var names: [String] = []
    for region in try ClusterDescription.ofRunning(folder).regions {
      for node in try await strangers(in: region) {
        if try await takeOut(node) { names.append(node.name) }
      }
    }
    return names
  }

  /// Waits until no replica has to move any more, then clears.
  package func finish() async throws(CommandError) {
    var hasRemains = false
    for region in try ClusterDescription.ofRunning(folder).regions {
      guard let node = region.nodes.first, let view = try await members(of: region) else { continue }
      for absent in region.nodes where absent.identity?.isAlive != true {
        if let repair = view.members.first(where: { $0.node == absent.node })?.repair { progress(repair) }
      }
      // A drain may have ended since the caller cleared.
      if region.nodes.contains(where: { !view.lists($0, folder) }) { hasRemains = true }
      guard view.plan != nil else { continue }
      _ = try await change(node).follow(from: view.version, progress)
      hasRemains = true
    }
    // The command of another terminal takes out what it drains.
    guard hasRemains, let held = try CommandLock.take(.alone, folder) else { return }
    defer { FileLock.release(held) }
    _ = try await clear()
  }

  /// Nodes that have just started may not have applied the last change yet, so the leader is asked first.
  private func members(of region: ClusterDescription.Region) async throws(CommandError) -> MembersView? {
    let contact = try AdminContact(folder, region: region.name, progress: progress)
    if let confirmed = await contact.confirmedMembers(http, within: .seconds(5)) { return confirmed }
    return await contact.members(http)
  }

  private func change(_ node: DescribedProcess) -> MemberChange {
    MemberChange(folder: folder, http: http, node: node)
  }

  /// The nodes that the metadata group does not list. It is asked only where a node says that there are any: that one may
  /// not have heard the newest.
  private func strangers(in region: ClusterDescription.Region) async throws(CommandError) -> [DescribedProcess] {
    guard let first = region.nodes.first, let view = await change(first).members() else { return [] }
    let known = region.nodes.filter { view.lists($0, folder) }
    guard known.count < region.nodes.count, let member = known.first(where: { !view.isLeaving($0) }) else { return [] }
    // To add a member once more changes nothing, and the answer names the version that counts.
    let asked = change(member)
    guard case .accepted(let version) = try await asked.ask("add", asked.member(member)) else { return [] }
    let newest = try await asked.members(from: version)
    return region.nodes.filter { !newest.lists($0, folder) }
  }

  /// False where it has become a member after all.
  private func takeOut(_ node: DescribedProcess) async throws(CommandError) -> Bool {
    let change = change(node)
    // What a killed command had asked for may come true this very moment: then the node has to be emptied first. To drain
    // one that has left changes nothing, and one that never came is refused.
    var line: String = "\(node.name) is no longer a cluster member and was removed"
    switch try await change.ask("drain", [("node", .integer(node.node))]) {
    case .accepted(let version): _ = try await change.follow(from: version, progress)
    case .refused:
      if await change.members()?.lists(node, folder) ?? true { return false }
      try checkUnused(node)
      line = "\(node.name) never joined the cluster and was removed\(advice)"
    }
    try MemberProcesses(folder: folder, progress: progress).takeOut(node)
    progress(line)
    return true
  }

  /// Only a member is given replicas. So a node that has some was a member, and it is the others that have forgotten it.
  private func checkUnused(_ node: DescribedProcess) throws(CommandError) {
    guard node.mayHoldReplicas else { return }
    let finding = node.holdsReplicas ? "holds replicas, but" : "has a directory that cannot be read, and"
    throw CommandError(
      "\(node.name) \(finding) the other nodes do not know it. They may run on the wrong data directories: check "
        + "that their disks are mounted. If their data is the right one, move \(node.dataDir) away and repeat the command"
    )
  }

  /// Those of the nodes that the cluster does without: they are leaving, have left, did not come yet, or were rebuilt elsewhere.
  /// Empty also where no other node can be asked.
  static func dispensable(
    among processes: [DescribedProcess], _ folder: DataFolder, _ http: HTTPClient
  ) async -> Set<String> {
    var names: Set<String> = []
    for node in processes where node.role == .node {
      guard let view = await MemberChange(folder: folder, http: http, node: node).members() else { continue }
      if !view.lists(node, folder) || view.isLeaving(node) || view.isComing(node) { names.insert(node.name) }
      if view.isRebuiltElsewhere(node.node), node.identity?.isAlive != true { names.insert(node.name) }
    }
    return names
  }
}

extension MembersView {
  /// Whether the node is a member. Before the first change nobody has written a list: then those are that the cluster was
  /// made with.
  func lists(_ process: DescribedProcess, _ folder: DataFolder) -> Bool {
    guard version == 0 else { return members.contains { $0.node == process.node } }
    let settings = try? NodeSettings.load(path: folder.settingsPath(of: process.name))
    return settings?.founders.contains { Int($0) == process.node } ?? true
  }

  func isLeaving(_ process: DescribedProcess) -> Bool {
    members.first { $0.node == process.node }?.leaving ?? false
  }

  /// Whether its first replicas are still on their way to it.
  func isComing(_ process: DescribedProcess) -> Bool {
    switch plan?.kind {
    case "add": plan?.node == process.node
    case "replace": members.last?.node == process.node
    default: false
    }
  }
}
