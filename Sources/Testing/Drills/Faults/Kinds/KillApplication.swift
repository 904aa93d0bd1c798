internal import CallAnalysis
internal import Load
internal import ReportKit
internal import Settings

/// Kills all processes of the user's command, just after one of its calls. The drill then starts it again.
struct KillApplication: DrillFault {
  static let name = "kill-application"

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self { Self() }

  var text: String { "kill the application" }
  func apply(to cluster: DrilledCluster) async throws { try await cluster.command.kill() }
  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    after.commandKills > before.commandKills ? nil : "no running command made a call"
  }
  func use(by calls: [CallSighting], until seconds: Double) -> String? {
    calls.last.map { "at \(Decimals.fixed(seconds, 1)) s, after \($0.operation)" }
  }
}

extension Drill {
  var killsApplication: Bool { timeline.contains { $0.fault is KillApplication } }
}
