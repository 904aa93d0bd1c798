internal import Admin

/// Its processes do not run while it lasts.
protocol OutageFault: TargetOnlyFault {}

/// Its processes are gone until they are started.
protocol ExitFault: OutageFault {}

extension ExitFault {
  var undo: (any ClusterAction)? { StartProcess(names: names) }
  func absence(in seen: ClusterObservation) -> String? { firstTarget(that: "runs") { !seen.cluster.isDown($0) } }

  func noteStart(in damage: inout Damage) {
    damage.owe(StartProcess(names: names))
    damage.settle(ResumeProcess(names: names))
  }
}

/// It ends its processes and starts them again.
protocol RestartingFault: TargetedFault {}

extension RestartingFault {
  func noteStart(in damage: inout Damage) { damage.owe(StartProcess(names: names)) }
  func noteEnd(in damage: inout Damage) { damage.settle(StartProcess(names: names)) }

  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    firstTarget(that: "did not restart") { after.cluster.start(of: $0) == before.cluster.start(of: $0) }
  }
}

/// SIGKILL.
struct KillProcess: ExitFault {
  static let name = "kill"
  var names: [String]

  func apply(to cluster: DrilledCluster) async throws { try await cluster.eachAtOnce(names) { _ = try $0.kill() } }
}

/// SIGTERM: the process may hand over what it leads.
struct StopProcess: ExitFault {
  static let name = "stop"
  var names: [String]

  func apply(to cluster: DrilledCluster) async throws { try await cluster.eachAtOnce(names) { _ = try $0.stop() } }
}

/// Waits until the processes run, not until they serve: clients measure that.
struct StartProcess: TargetOnlyFault {
  static let name = "start"
  var names: [String]

  var isRepair: Bool { true }
  func remainder(in cluster: ClusterCondition) -> Self? { keeping { cluster.has($0) && !cluster.isPaused($0) } }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.eachAtOnce(names) { _ = try await $0.start(until: .running) }
  }
}

/// One process after the other, as in an upgrade. The next one follows when the cluster has recovered.
struct RestartProcess: TargetOnlyFault, RestartingFault {
  static let name = "restart"
  var names: [String]

  func apply(to cluster: DrilledCluster) async throws {
    for name in names {
      let command = try ProcessCommands(cluster.folder, name)
      try Task.checkCancellation()
      try await OnCancel.finish {
        _ = try command.stop()
        _ = try await command.start()
      }
      try await cluster.waitUntilWhole("after the restart of \(name)")
    }
  }
}

/// SIGSTOP: connections stay open, and nothing answers.
struct PauseProcess: OutageFault {
  static let name = "pause"
  var names: [String]

  var undo: (any ClusterAction)? { ResumeProcess(names: names) }
  func apply(to cluster: DrilledCluster) async throws { try await cluster.eachAtOnce(names) { _ = try $0.pause() } }
  func absence(in seen: ClusterObservation) -> String? {
    firstTarget(that: "is not paused") { !seen.cluster.isPaused($0) }
  }
}

struct ResumeProcess: TargetOnlyFault {
  static let name = "resume"
  var names: [String]

  var isRepair: Bool { true }
  func remainder(in cluster: ClusterCondition) -> Self? { keeping { !cluster.isDown($0) } }

  /// A resumed process is told of the faults. If there are none, it may be too busy to listen.
  func apply(to cluster: DrilledCluster) async throws {
    do {
      try await cluster.eachAtOnce(names) { _ = try await $0.resume() }
    } catch {
      let condition = try cluster.look().cluster
      let isDone = names.allSatisfy { !condition.isDown($0) && !condition.isPaused($0) }
      guard isDone, condition.faultText.isEmpty else { throw error }
    }
  }
}
