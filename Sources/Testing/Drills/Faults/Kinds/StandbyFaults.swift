internal import Admin
internal import Losses
internal import Topology

/// Changes a standby of PostgreSQL for the rest of the drill.
protocol StandbyFault: TargetOnlyFault {}

/// A standby gets nothing more of what its primary commits.
struct DetachStandby: StandbyFault {
  static let name = "detach"
  var names: [String]

  var text: String { "nothing more reaches \(nameList) from its primary" }
  func apply(to cluster: DrilledCluster) async throws {
    for name in names { try await cluster.standby.detach(name, in: cluster.folder) }
  }
  func noteEnd(in damage: inout Damage) {
    damage.lasting += names.map { "the standby \($0) no longer follows its primary" }
  }
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    firstTarget(that: "was not cut off") { !before.cluster.isFollowing($0) || after.cluster.isFollowing($0) }
  }
}

/// A standby takes the place of its dead primary. It must lack something, or the drill would show nothing.
struct PromoteStandby: StandbyFault {
  static let name = "promote"
  var names: [String]

  func losses(of files: NodeFiles, in folder: DataFolder) -> [Loss] {
    names.map { Loss(.forget, "the commits that \($0) lacks", .copied("in the former primary's folder")) }
  }
  func apply(to cluster: DrilledCluster) async throws {
    for name in names { try await cluster.standby.promote(name, in: cluster.folder) }
  }
  func noteEnd(in damage: inout Damage) {
    damage.lasting += names.map { "\($0) has taken its primary's place, and keeps it" }
  }
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    firstTarget(that: "did not take its primary's place") {
      !before.cluster.isStandby($0) || after.cluster.isStandby($0)
    }
  }
}
