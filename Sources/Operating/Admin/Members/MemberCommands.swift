internal import Client
internal import Items
package import Losses
public import OS
internal import Settings
internal import Supervisor
public import Topology

/// `gantry cluster add|drain|replace`: nodes come and go while the cluster serves. What moves and when the metadata group
/// decides. A change that is broken off is finished by the next of these commands, or by `up` (``MemberRemains``).
public struct MemberCommands: Sendable {
  let folder: DataFolder
  let progress: @Sendable (String) -> Void

  public init(_ folder: DataFolder, progress: @escaping @Sendable (String) -> Void) {
    self.folder = folder
    self.progress = progress
  }

  public struct Report: Sendable {
    public var text: String
    public var json: String

    init(_ text: String, json: JSONValue) { (self.text, self.json) = (text, json.compact + "\n") }

    init(_ change: String, _ name: String, _ text: String, _ followed: MemberProgress) {
      self.text = text
      json =
        JSONValue.members([
          "change": .text(change), "node": .text(name), "moved": .integer(followed.moved),
          "durationMs": .integer(followed.durationMs),
        ]).compact + "\n"
    }
  }

  /// Makes a node and gives it its share of the replicas.
  ///
  /// - Parameters:
  ///   - region: nil: the first one.
  ///   - zone: nil: the one with the fewest nodes, if the region has zones.
  public func add(_ name: String, region: String? = nil, zone: String? = nil) async throws(CommandError) -> Report {
    try ZoneName.check(option: zone)
    try ClusterDescription.checkMembersMayChange(in: region)
    return try await changing { (http, _) async throws(CommandError) in
      let followed: MemberProgress = try await admit(name, in: region, zone: zone, http)
      return Report("add", name, "\(name) is a member: \(followed.text)", followed)
    }
  }

  private func admit(_ name: String, in region: String?, zone: String? = nil, _ http: HTTPClient)
    async throws(CommandError)
    -> MemberProgress
  {
    let (process, version): Newcomer = try await alone { () async throws(CommandError) -> Newcomer in
      let isNew: Bool = try ClusterDescription.ofRunning(folder).process(named: name) == nil
      let made: DescribedProcess = try await make(name, in: region, http)
      let change: MemberChange = MemberChange(folder: folder, http: http, node: made)
      let view: MembersView? = await change.members()
      let chosen: String? = zone ?? (view?.lists(made, folder) == true ? nil : view?.smallestZone)
      let outcome: MemberChange.Outcome = try await change.ask("add", change.member(made, zone: chosen))
      return (made, try await accepted(outcome, of: change, made: isNew ? made : nil))
    }
    let change: MemberChange = MemberChange(folder: folder, http: http, node: process)
    let followed: MemberProgress = try await change.follow(from: version, progress)
    try await change.checkJoined(process, from: version)
    return followed
  }

  /// What a drain or a replacement of the node would remove.
  package func losses(ofRemoving name: String) throws(CommandError) -> [Loss] {
    try hasDeparted(name) ? [] : [Self.loss(ofMoving: leaver(name).name)]
  }

  package func losses(ofReplacing name: String) throws(CommandError) -> [Loss] {
    if let renewal = try QuorumRenewal(name, self) { [renewal.loss] } else { try losses(ofRemoving: name) }
  }

  package static func loss(ofMoving node: String) -> Loss {
    Loss(.delete, "the replicas of \(node) once they have moved", .copied("on the other nodes"))
  }

  /// Moves every replica off a node, stops it and takes it out. A repeat succeeds, because the first answer may be lost.
  public func drain(_ name: String) async throws(CommandError) -> Report {
    if try hasDeparted(name) {
      guard try await isForgotten(name) else { return Report("drain", name, "\(name) is drained already", .none) }
      return try await changing { (http, _) async throws(CommandError) in
        let followed: MemberProgress = try await ForgottenMember.find(name, folder, http)?.drain(progress) ?? .none
        return Report("drain", name, "\(name) has left: \(followed.text)", followed)
      }
    }
    let process: DescribedProcess = try leaver(name)
    return try await changing { (http, left) async throws(CommandError) in
      if left.contains(name) { return Report("drain", name, "\(name) has left", .none) }
      let change = MemberChange(folder: folder, http: http, node: process)
      let under = await change.members()
      let leavers: [DescribedProcess] = try self.leavers(with: process, under)
      if under?.plan?.kind == "replication" || under?.plan?.node != process.node {
        try await change.checkOthers(butFor: leavers.map(\.name))
      }
      let version = try await accepted(change.ask("drain", [("node", .integer(process.node))]), of: change)
      let followed = try await change.follow(from: version, progress)
      try await takeOut(leavers, after: change, from: version)
      return Report("drain", name, "\(name) has left: \(followed.text)", followed)
    }
  }

  /// Puts a new node in the place of one that may be dead.
  ///
  /// - Parameter replacement: its name; nil: the old one's with the first free number.
  public func replace(_ name: String, with replacement: String? = nil) async throws(CommandError) -> Report {
    if let renewal = try QuorumRenewal(name, self) { return try await renewal.run(as: replacement) }
    if try hasDeparted(name) { return try await replace(departed: name, with: replacement) }
    let process: DescribedProcess = try leaver(name)
    let region: String? = try ClusterDescription.ofRunning(folder).region(with: name)?.name
    let free: String = try nextName(like: name)
    return try await changing { (http, left) async throws(CommandError) in
      if left.contains(name) { return try await replace(gone: process, with: replacement, or: free, in: region, http) }
      let change = MemberChange(folder: folder, http: http, node: process)
      var leavers: [DescribedProcess] = []
      let (made, version): Newcomer = try await alone { () async throws(CommandError) -> Newcomer in
        let under: MembersView? = await change.members()
        leavers = try self.leavers(with: process, under)
        return try await beginReplacement(change, with: replacement, in: region, under, leavers)
      }
      let followed = try await change.follow(from: version, progress)
      try await takeOut(leavers, after: change, from: version)
      try await change.checkJoined(made, from: version)
      return Report("replace", made.name, "\(made.name) is in the place of \(name): \(followed.text)", followed)
    }
  }

  private func beginReplacement(
    _ change: MemberChange, with replacement: String?, in region: String?, _ under: MembersView?,
    _ leavers: [DescribedProcess]
  ) async throws(CommandError) -> Newcomer {
    let old: DescribedProcess = change.node
    let earlier: String? = under?.replacement(of: old.node)
    if let earlier, let replacement, earlier != replacement {
      throw CommandError(
        "\(old.name) is being replaced by \(earlier) already; if \(earlier) is lost too, replace \(earlier)")
    }
    let next: String = try nextName(like: old.name)
    let new: String = earlier ?? replacement ?? next
    if earlier == nil {
      try checkNew(new, inPlaceOf: old, under)
      try await change.checkOthers(butFor: leavers.map(\.name) + [new])
    }
    let isNew: Bool = try ClusterDescription.ofRunning(folder).process(named: new) == nil
    let made: DescribedProcess = try await make(new, in: region, change.http)
    let asked: [(String, JSONValue)] = [
      ("node", .integer(old.node)), ("by", change.json(change.member(made, zone: under?.zone(of: old.name)))),
    ]
    return (made, try await accepted(change.ask("replace", asked), of: change, made: isNew ? made : nil))
  }

  /// The metadata group would refuse a member too, but only after `make` has started it. If the old node has left, the
  /// command is a repeat.
  private func checkNew(_ name: String, inPlaceOf old: DescribedProcess, _ view: MembersView?) throws(CommandError) {
    guard let view, view.lists(old, folder),
      let other: DescribedProcess = try ClusterDescription.ofRunning(folder).process(named: name),
      other.role == .node, view.lists(other, folder)
    else { return }
    throw CommandError("\(name) is a member already; give --with a new name, or leave it out")
  }

  /// A repeat succeeds, because the first answer may be lost. Nothing records whether the node was drained or replaced.
  private func replace(departed name: String, with replacement: String?) async throws(CommandError) -> Report {
    guard try await !isForgotten(name) else {
      throw CommandError(
        "\(name) has no process any more, but is still a member. Add a node, then run: \(folder.command("drain \(name)"))"
      )
    }
    guard let new: String = replacement else {
      return Report("replace", name, "\(name) has left already; no node was added now", .none)
    }
    return try await changing { (_, _) async throws(CommandError) in
      guard try ClusterDescription.ofRunning(folder).process(named: new)?.role == .node else {
        throw CommandError(
          "\(name) has left already, and there is no node \(new); add it with: \(folder.command("add \(new)"))",
          exitCode: 2)
      }
      return Report("replace", new, "\(name) has left already, and \(new) is a member", .none)
    }
  }

  /// For a node that was no member any more. An interrupted command has replaced it only if a newer node is there.
  private func replace(
    gone: DescribedProcess, with replacement: String?, or free: String, in region: String?, _ http: HTTPClient
  ) async throws(CommandError) -> Report {
    let nodes: [DescribedProcess] =
      try ClusterDescription.ofRunning(folder).regions.first { $0.name == region }?.nodes ?? []
    let newer: [String] = nodes.filter { ($0.node ?? 0) > (gone.node ?? 0) }.map(\.name)
    let new: String = replacement ?? newer.last ?? free
    if newer.contains(new) { return Report("replace", new, "\(gone.name) had left already and is taken out", .none) }
    let followed: MemberProgress = try await admit(new, in: region, http)
    return Report("replace", new, "\(gone.name) was not a member; \(new) is one: \(followed.text)", followed)
  }

  /// Does what `up` does after a change that was broken off: waits for the replicas, and takes out nodes that are no members.
  package func finishBrokenOff() async throws(CommandError) {
    try await HTTPClient.during { (http) async throws(CommandError) in
      let nodes: [DescribedProcess] = try ClusterDescription.ofRunning(folder).regions.flatMap(\.nodes)
      let running: [String] = nodes.filter { $0.identity?.isAlive == true }.map(\.name)
      try await Readiness(folder: folder, http: http).wait(for: running, until: .started)
      let remains: MemberRemains = MemberRemains(folder: folder, http: http, progress: progress)
      try await remains.finish()
      let held: Int32 = try await CommandLock.wait(.alone, folder, progress)
      defer { FileLock.release(held) }
      _ = try await remains.clear()
    }
  }

  /// Clears away what an earlier command left, then runs `body` with the names of the nodes that this took out.
  private func changing(
    _ body: (HTTPClient, [String]) async throws(CommandError) -> Report
  ) async throws(CommandError) -> Report {
    // The lock is a file: a folder without a cluster gets none.
    _ = try ClusterDescription.ofRunning(folder)
    return try await HTTPClient.during { (http) async throws(CommandError) in
      var left: [String] = []
      if let alone = try CommandLock.take(.alone, folder) {
        defer { FileLock.release(alone) }
        left = try await MemberRemains(folder: folder, http: http, progress: progress).clear()
      }
      let held = try await CommandLock.wait(.together, folder, progress)
      defer { FileLock.release(held) }
      return try await body(http, left)
    }
  }

  // MARK: Processes

  private var processes: MemberProcesses { MemberProcesses(folder: folder, progress: progress) }

  private func node(_ name: String) throws(CommandError) -> DescribedProcess {
    let process = try ClusterDescription.ofRunning(folder).known(name)
    guard process.role == .node else {
      throw CommandError("\(name) is a \(process.role.rawValue), not a node", exitCode: 2)
    }
    return process
  }

  /// A node that is to be removed with its folder.
  private func leaver(_ name: String) throws(CommandError) -> DescribedProcess {
    let process: DescribedProcess = try node(name)
    try ClusterDescription.checkMembersMayChange(in: ClusterDescription.ofRunning(folder).region(with: name)?.name)
    try processes.checkRemoval(of: process)
    return process
  }

  /// Whether a node of that name was taken out, and no process has had the name since.
  private func hasDeparted(_ name: String) throws(CommandError) -> Bool {
    guard try ClusterDescription.ofRunning(folder).process(named: name) == nil else { return false }
    return try ClusterState.load(folder)?.members.contains { $0.departed?.contains(name) == true } ?? false
  }

  private func isForgotten(_ name: String) async throws(CommandError) -> Bool {
    try await HTTPClient.during { (http) async throws(CommandError) in
      try await ForgottenMember.find(name, folder, http) != nil
    }
  }

  /// The node, and those that an unfinished change lets leave already. All of them may be dead.
  private func leavers(with node: DescribedProcess, _ view: MembersView?) throws(CommandError) -> [DescribedProcess] {
    let nodes: [DescribedProcess] = try ClusterDescription.ofRunning(folder).region(with: node.name)?.nodes ?? []
    return [node] + nodes.filter { $0.name != node.name && view?.isLeaving($0) == true }
  }

  private func nextName(like name: String) throws(CommandError) -> String {
    Self.nextName(like: name, among: try ClusterDescription.ofRunning(folder).processes.map(\.name))
  }

  /// The first name that is free and differs by its number alone: `us-n3` for `us-n1` where there is a `us-n2`.
  static func nextName(like name: String, among names: [String]) -> String {
    let stem = name.reversed().drop { $0.isNumber }.reversed().map(String.init).joined()
    var number = 1
    while names.contains("\(stem)\(number)") { number += 1 }
    return "\(stem)\(number)"
  }

  /// Returns when the node runs.
  private func make(
    _ name: String, in region: String?, _ http: HTTPClient
  ) async throws(CommandError) -> DescribedProcess {
    try processes.order(.add, region.map { "\($0)/\(name)" } ?? name)
    try await Readiness(folder: folder, http: http).wait(for: [name], until: .started)
    if try ClusterDescription.ofRunning(folder).faults.concern(name) {
      _ = try await FaultDelivery(folder: folder, http: http).settle()
    } else {
      // The others may still cut their links to an earlier node of that name.
      _ = try? await FaultDelivery(folder: folder, http: http).settle()
    }
    return try node(name)
  }

  /// A new node, and the version of the members that lists it.
  private typealias Newcomer = (node: DescribedProcess, version: Int)

  /// No other command makes a node meanwhile. Two could choose the same name, and the refused one would remove that node.
  private func alone(_ body: () async throws(CommandError) -> Newcomer) async throws(CommandError) -> Newcomer {
    let held: Int32 = try await CommandLock.wait(.newcomer, folder, progress)
    defer { FileLock.release(held) }
    return try await body()
  }

  /// - Parameter made: a node that was made for the change. It goes if the change is refused, unless it is a member: an
  ///   earlier request may have been accepted without an answer.
  private func accepted(
    _ outcome: MemberChange.Outcome, of change: MemberChange, made: DescribedProcess? = nil
  ) async throws(CommandError) -> Int {
    switch outcome {
    case .accepted(let version): return version
    case .refused(let reason):
      if let made, !made.mayHoldReplicas, await change.members()?.lists(made, folder) == false {
        try processes.takeOut(made)
      }
      throw CommandError(reason)
    }
  }

  /// Removes nodes with their folders. Another command may have changed the plan, so the members are read again.
  private func takeOut(_ leavers: [DescribedProcess], after change: MemberChange, from version: Int)
    async throws(CommandError)
  {
    let view: MembersView = try await change.members(from: version)
    // Processes are stopped by name, so no new node may get a leaver's name meanwhile.
    let held: Int32 = try await CommandLock.wait(.newcomer, folder, progress)
    defer { FileLock.release(held) }
    for leaver in leavers where !view.lists(leaver, folder) { try processes.takeOut(leaver) }
    guard view.lists(change.node, folder) else { return }
    throw CommandError(
      "\(change.node.name) is still a member: another command has changed the plan; see \(folder.command("status"))")
  }
}
