internal import Admin
internal import Client
internal import Glibc
internal import Lifecycle
internal import OS
internal import Restoring
internal import Settings
internal import Topology

/// A loss that no replica can make good. ``RestoreDrill`` checks the restore that follows.
protocol Disaster: DrillFault {
  init()
  func destroyData(of cluster: DrilledCluster, by client: BackupClient) async throws
}

extension Disaster {
  static func read(_ step: SettingsSection) throws(SettingsError) -> Self { Self() }

  var obstacleOnHosts: String? { "changes the files of nodes" }
  func apply(to cluster: DrilledCluster) async throws { try await cluster.restore.strike(self, in: cluster) }

  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    guard after.disaster is Self else { return "nothing was lost" }
    return struckProcesses.isEmpty ? nil : RestartProcess(names: struckProcesses).gap(from: before, to: after)
  }
}

/// Somebody deletes every item of a table by mistake.
struct MassDelete: Disaster {
  static let name = "mass-delete"

  var text: String { "delete every item of \(KnownHistory.table)" }

  func destroyData(of cluster: DrilledCluster, by client: BackupClient) async throws {
    await cluster.restore.history.stop()
    for batch in KnownHistory.deletionOfAll {
      _ = try await client.client.call("BatchWriteItem", body: Array(batch.utf8))
    }
    guard try await KnownHistory.items(of: KnownHistory.table, by: client).isEmpty else {
      throw DrillError("\(KnownHistory.table) still has items")
    }
  }
}

/// It destroys the cluster, which is then restored from its archive.
protocol ClusterLoss: Disaster {
  var struckProcesses: [String] { get set }
  /// Returns the paths that are lost with the processes.
  func killProcesses(of cluster: DrilledCluster) async throws -> [String]
}

extension ClusterLoss {
  mutating func resolveTargets(in view: ClusterView) { struckProcesses = view.processes.map(\.name) }

  func destroyData(of cluster: DrilledCluster, by client: BackupClient) async throws {
    let paths = try await killProcesses(of: cluster)
    let time = ContinuousClock.now
    cluster.restore.history.abandon()
    for path in paths { try Files.removeTree(path) }
    var restore: ClusterRestore = try ClusterRestore(cluster.folder, topology: nil, progress: client.progress)
    restore.staysUp = cluster.staysUp
    restore.flags = cluster.flags
    let report: RecoveryReport = try await OnCancel.finish { [restore] in try await restore.run() }
    for line in report.text.split(separator: "\n") { client.progress(String(line)) }
    cluster.restore.noteLoss(at: time, failure: report.failure)
  }
}

/// Every node loses its files.
struct LoseDisks: ClusterLoss {
  static let name = "lose-disks"
  var struckProcesses: [String] = []

  var text: String { "wipe every node, and restore the cluster" }

  func killProcesses(of cluster: DrilledCluster) async throws -> [String] {
    let nodes: [ClusterView.Process] = try await cluster.view().processes.filter { $0.kind == .node }
    try Task.checkCancellation()
    try await KillProcess(names: nodes.map(\.name)).apply(to: cluster)
    return nodes.map(\.dataDir)
  }
}

/// Every process dies at once and loses its files. Ports, keys and certificates stay, so that clients find the new cluster.
struct LoseMachine: ClusterLoss {
  static let name = "lose-machine"
  var struckProcesses: [String] = []

  var text: String { "kill and wipe every process, and restore the cluster" }

  func killProcesses(of cluster: DrilledCluster) async throws -> [String] {
    let supervisor = try ClusterDescription.ofRunning(cluster.folder).supervisor.pid
    let all = ([supervisor] + CommandKeeper.descendants(of: supervisor)).compactMap { ProcessIdentity(livingPid: $0) }
    // No process may see another one die, and use its last moment to archive.
    for signal in [SIGSTOP, SIGKILL] { for process in all { kill(process.pid, signal) } }
    guard Termination.waitUntilDead(all, timeoutMs: Termination.killTimeoutMs) else {
      throw DrillError("a process has survived SIGKILL")
    }
    return struckProcesses.map { cluster.folder.folder(of: $0) }
  }
}

extension Drill {
  /// Nil if the timeline has none.
  var disaster: (any Disaster.Type)? { timeline.compactMap { type(of: $0.fault) as? any Disaster.Type }.first }
}
