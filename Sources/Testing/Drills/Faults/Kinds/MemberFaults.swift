internal import Admin
internal import CallAnalysis
internal import Losses
internal import Topology

private let changesMembers = "changes which nodes there are"

/// A new node of that name takes its share of the replicas.
struct AddNode: TargetOnlyFault {
  static let name = "add"
  var names: [String]

  var obstacleOnHosts: String? { changesMembers }
  func isFelt(by use: LoadUse) -> Bool { true }
  func affects(_ call: CallSighting, on routes: CallRoutes) -> Bool { true }

  func apply(to cluster: DrilledCluster) async throws {
    for name in names { try await cluster.members.run(in: cluster.folder) { try await $0.add(name) } }
  }

  func noteEnd(in damage: inout Damage) {
    damage.lasting += names.map { "the node \($0) stays; gantry cluster drain \($0) takes it out" }
  }

  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    if let old = names.first(where: before.cluster.has) { return "the cluster had \(old) already" }
    return firstTarget(that: "was not added") { !after.cluster.has($0) }
  }
}

/// Its nodes leave the cluster for good.
protocol RemovalFault: TargetOnlyFault {}

extension RemovalFault {
  var needsNodes: Bool { true }
  var obstacleOnHosts: String? { changesMembers }
  func losses(of files: NodeFiles, in folder: DataFolder) -> [Loss] { names.map(MemberCommands.loss(ofMoving:)) }
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    firstTarget(that: "was not removed") { !before.cluster.has($0) || after.cluster.has($0) }
  }
}

/// Every replica moves to other nodes, then the node leaves.
struct DrainNode: RemovalFault {
  static let name = "drain"
  var names: [String]

  func apply(to cluster: DrilledCluster) async throws {
    for name in names {
      // The command is refused while the effects of another step last.
      try await cluster.waitUntilWhole("before \(name) is drained")
      try await cluster.members.run(in: cluster.folder) { try await $0.drain(name) }
    }
  }

  func noteEnd(in damage: inout Damage) {
    damage.forget(names)
    damage.lasting += names.map { "the node \($0) is gone; gantry cluster add \($0) makes a new one" }
  }
}

/// A new node takes the place of one that may be dead.
struct ReplaceNode: RemovalFault {
  static let name = "replace"
  var names: [String]

  func affects(_ call: CallSighting, on routes: CallRoutes) -> Bool { true }

  func apply(to cluster: DrilledCluster) async throws {
    for name in names { try await cluster.members.run(in: cluster.folder) { try await $0.replace(name) } }
  }

  func noteEnd(in damage: inout Damage) {
    damage.forget(names)
    damage.lasting += names.map { "another node is in the place of \($0), and stays" }
  }
}
