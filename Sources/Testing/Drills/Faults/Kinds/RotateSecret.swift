internal import Admin
internal import Losses
internal import Settings
internal import Topology

/// Replaces a secret. Earlier access keys work for the overlap.
struct RotateSecret: DrillFault {
  static let name = "rotate"
  static let keys = [
    SettingKey(
      "secret", .choice(ClusterSecret.allCases.map(\.rawValue)), default: "access-keys", "For rotate: what is replaced."
    ),
    SettingKey("overlap", .text("a time such as 5s"), default: "5s", "For rotate: how long earlier access keys work."),
  ]
  var secret: ClusterSecret
  var overlapMs: Int

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(secret: try step.choice("secret", as: ClusterSecret.self), overlapMs: try step.milliseconds("overlap"))
  }

  var text: String { "rotate the \(secret.rawValue)" }
  var obstacleOnHosts: String? { "changes secrets" }
  func losses(of files: NodeFiles, in folder: DataFolder) -> [Loss] {
    secret == .masterKey ? [] : [Loss(.overwrite, "the \(secret.rawValue) in \(folder.path)", .named)]
  }

  func apply(to cluster: DrilledCluster) async throws {
    try await OnCancel.finish {
      try await secret.replace(in: cluster.folder, overlapSeconds: (overlapMs + 999) / 1_000, forgets: cluster.isOwn)
    }
  }

  func noteEnd(in damage: inout Damage) { damage.lasting.append("the cluster keeps its new \(secret.rawValue)") }
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    before.secrets[secret] == after.secrets[secret] ? "nothing was replaced" : nil
  }
}
