internal import OS
internal import ServiceKit
internal import Topology

extension ClusterStatus {
  /// Whether nothing is wrong: see ``problems``.
  public var isHealthy: Bool { problems.isEmpty }

  /// What is wrong, each thing once: what follows from a dead node is not told for each of its replicas. Empty where the
  /// supervisor and every process run and are ready, no disk is full, every shard has a leader, every replica holds what
  /// it should, changes reach the archive, the other regions and the mirror, and no certificate is about to expire.
  public var problems: [String] {
    // A mirror falls behind because of most other problems.
    let others: [String] = servingProblems
    let upkeep: [String] = archiveProblems + certificateProblems + folderHealth.problems
    return (others.isEmpty ? mirrorProblems : others) + detours + upkeep
  }

  /// Those that drills and conversions wait for.
  var servingProblems: [String] {
    // A process that does not run comes first: others may be not ready for a moment because of it.
    let ordered: [Process] = processes.filter { $0.state != .up } + processes.filter { $0.state == .up }
    var problems = supervisorProblems + ordered.compactMap { problem(of: $0) }
    let full = processes.filter { $0.disk?.isFull ?? outOfSpace.contains($0.described.name) }.map(\.described.name)
    if full.count == 1 { problems.append("the disk of \(full[0]) is full") }
    if full.count > 1 { problems.append("the disks of \(NameList.text(full)) are full") }
    let failing: [String] = reports.filter(\.isArchiveFailing).map(\.name)
    if !failing.isEmpty { problems.append("\(NameList.text(failing)) cannot write to the archive, so backups wait") }
    problems += regions.flatMap { leaderProblems(of: $0) } + replicaProblems + lagProblems + failoverProblems
    if primaries.count > 1 {
      problems.append(
        "\(NameList.text(primaries)) are both primaries, so readers may get old rows (gantry cluster down, then up, keeps the "
          + "one that the sink wrote to last)")
    }
    if agreement == .unequal { problems.append("replicas of one shard differ") }
    return problems.isEmpty ? regions.compactMap(missingCopies(in:)) + regions.flatMap(missingMembers(in:)) : problems
  }

  /// Without a supervisor nobody knows which processes there are.
  private func missingMembers(in region: Region) -> [String] {
    guard supervisor != nil else { return [] }
    let known: [Int?] = processes.filter { $0.region == region.name }.map(\.described.node)
    return (region.members?.members ?? []).filter { !known.contains($0.node) }.map {
      "\($0.name) is a member but has no process"
    }
  }

  /// For a region whose known nodes all answer. A member that is not among them is lost.
  private func missingCopies(in region: Region) -> String? {
    have(region.groups.filter { $0.replicas.count < min(region.copies, region.copies(of: $0)) }, in: region).map {
      "\($0) fewer than \(region.copies) replicas on the listed nodes"
    }
  }

  /// The beginning of a sentence, such as `shard 1 and shard 2 have`. Nil without groups.
  private func have(_ groups: [Shard], in region: Region) -> String? {
    guard !groups.isEmpty else { return nil }
    let names: String = NameList.text(groups.map { $0.id == 0 ? "the metadata group" : "shard \($0.id)" })
    return "\(names)\(regions.count > 1 ? " of \(region.name)" : "") \(groups.count == 1 ? "has" : "have")"
  }

  private var supervisorProblems: [String] {
    switch supervisor {
    case .up, nil: []
    case .paused: ["the supervisor is paused"]
    case .down: ["the supervisor is gone (gantry cluster down, then up, brings it back)"]
    }
  }

  private func problem(of process: Process) -> String? {
    let name = process.described.name
    if process.described.role.isOptional { return nil }
    // To start it would not help. Without a supervisor, a node that does not answer has told no number.
    if process.state == .down, supervisor != nil, process.described.node != nil, isStranger(process) {
      return "\(name) is down and not a member (gantry cluster drain \(name) removes it)"
    }
    if process.state != .up { return "\(name) is \(process.state.rawValue)" }
    if !process.described.dataDir.isEmpty, process.disk == nil {
      return "the folder \(process.described.dataDir) of \(name) is gone, and its data will be lost when \(name) exits"
    }
    if isStranger(process) {
      // On several hosts nobody knows whether it runs, and `drain` takes only members.
      if supervisor == nil { return "\(name) is not a member (let it join, or stop it and leave it out of --node)" }
      return "\(name) runs but is not a member (gantry cluster drain \(name) removes it)"
    }
    if process.described.role == .node {
      if !answers(name) { return "\(name) does not answer" }
      if regions.contains(where: { $0.emptied.contains(name) }) {
        return "\(name) has no data and waits for the leader of the metadata group to name its replicas"
      }
      if explainsItself(name) { return nil }
    }
    if let reasons = process.health?.problems, !reasons.isEmpty {
      return "\(name) is not ready: \(reasons.joined(separator: ", and "))"
    }
    guard process.isReady != true else { return nil }
    guard process.described.role == .coordinator else { return "\(name) is not ready" }
    let reason = process.isReady == nil ? "it does not answer" : "it does not reach the leader of every shard"
    return "\(name) is not ready: \(reason)"
  }

  /// A change that was broken off leaves such a node: the others count without it, and it hears of nothing any more.
  private func isStranger(_ process: Process) -> Bool {
    guard process.described.role == .node,
      let region: Region = regions.first(where: { $0.name == process.region }), let view: MembersView = region.members,
      view.plan == nil, !view.members.contains(where: { $0.node == process.described.node })
    else { return false }
    // Without the leader of the metadata group, the list may be older than the node.
    return region.groups.contains { $0.id == 0 && $0.leader != nil }
      || process.described.node ?? .max <= view.nodeMax
  }

  private func answers(_ node: String) -> Bool { regions.contains { $0.answering.contains(node) } }

  /// A node is not ready where one of its replicas is not, or misses a leader: then that is told.
  private func explainsItself(_ node: String) -> Bool {
    regions.flatMap(\.groups).contains { group in
      group.replicas.contains { $0.node == node && (group.leader == nil || !$0.isHealthy) }
    }
  }

  private func leaderProblems(of region: Region) -> [String] {
    let place = regions.count > 1 ? " of \(region.name)" : ""
    if region.shards.isEmpty { return ["no node\(place) reports its shards"] }
    return have(region.groups.filter { $0.leader == nil }, in: region).map { ["\($0) no leader"] } ?? []
  }

  /// Of nodes that answer.
  private var replicaProblems: [String] {
    let nodes = processes.filter { $0.described.role == .node && answers($0.described.name) && !isStranger($0) }
    return nodes.compactMap { process in
      let name = process.described.name
      let view = regions.first { $0.name == process.region }?.members
      let settled = regions.flatMap(\.groups).filter { view?.isSpreading($0.id, on: process.described.node) != true }
      let weak = settled.flatMap { group in
        group.replicas.filter { $0.node == name && !$0.isHealthy }.map { (group.id, $0.reason) }
      }
      guard let first = weak.first else { return nil }
      let replicas = NameList.text(weak.map { $0.0 == 0 ? "the metadata group" : "shard \($0.0)" })
      let reason = weak.allSatisfy { $0.1 == first.1 } ? first.1 : nil
      let what = weak.count == 1 ? "replica of \(replicas) is" : "replicas of \(replicas) are"
      return "\(name)'s \(what) not healthy" + (reason.map { " (\(Self.clause($0)))" } ?? "")
    }
  }

  /// Changes that have waited longer for another region or for the mirror are stuck.
  private static let lagMsMax: Int = 60_000

  private var lagProblems: [String] {
    replication.filter { $0.pendingChanges > 0 && $0.oldestMs > Self.lagMsMax && !isOrdered($0) }.map {
      "changes of \($0.table) in \($0.from) have waited \($0.oldestMs / 1_000) s for \($0.to)"
    }
  }

  private var mirrorProblems: [String] {
    // The lag compares the times of records with the sink's clock.
    guard faults.clocks.isEmpty else { return [] }
    return mirrorLags.filter { $0.value > Self.lagMsMax / 1_000 }.sorted { $0.key < $1.key }.map {
      "the mirror is \($0.value) s behind (see the log of \($0.key))"
    }
  }

  /// Whether an ordered fault explains the wait: a pause, a bad link between the two regions, or a wrong clock in one.
  private func isOrdered(_ lag: ReplicationLag) -> Bool {
    let senders: [String] = processes.filter { $0.region == lag.from }.map(\.described.name)
    let receivers: [String] = processes.filter { $0.region == lag.to }.map(\.described.name)
    if lag.isPaused || faults.clocks.contains(where: { (senders + receivers).contains($0.name) }) { return true }
    return senders.contains { sender in
      faults.cuts(of: sender).contains { receivers.contains($0.peer) }
        || faults.impairments.sending(from: sender).contains { receivers.contains($0.peer) }
    }
  }

  /// A sentence as a part of another one.
  private static func clause(_ sentence: String) -> String {
    var text = sentence.hasSuffix(".") ? String(sentence.dropLast()) : sentence
    if let first = text.first { text = first.lowercased() + text.dropFirst() }
    return text
  }

  /// One line.
  var verdict: String {
    let problems = problems
    if !problems.isEmpty { return "NOT HEALTHY: \(problems.joined(separator: "; "))." }
    return faults.isEmpty
      ? "The cluster is healthy." : "The cluster is healthy, although faults are in force: \(faults.text)."
  }
}
