internal import Admin
internal import Client
internal import Losses
internal import OS
internal import Supervisor
internal import Topology

/// Carries out a restore of PostgreSQL. In a running cluster, it stops only PostgreSQL's processes for that.
struct PostgresRecovery: Sendable {
  private let folder: DataFolder
  private let progress: @Sendable (String) -> Void

  init(_ folder: DataFolder, progress: @escaping @Sendable (String) -> Void) {
    self.folder = folder
    self.progress = progress
  }

  func run(_ restore: PostgresRestore) async throws -> StoreOutcome? {
    guard restore.isNeeded else { return try await restoreFiles(restore) }
    guard folder.isLocked() else {
      // A lost supervisor may have left servers running.
      try ClusterDown(folder).stop()
      return try await restoreFiles(restore)
    }
    let processes = try ClusterDescription.ofRunning(folder).processes.filter(\.role.isOfPostgres)
    guard !processes.isEmpty else { return StoreOutcome("postgres", .notCovered, "the cluster runs without it") }
    try ClusterDown(folder).stop(processes)
    let outcome = try await restoreFiles(restore)
    try restore.writeSettings()
    for process in processes { try ControlClient.start(process.name, folder) }
    try await HTTPClient.during { try await Readiness(folder: folder, http: $0).wait(for: processes.map(\.name)) }
    return outcome
  }

  /// Until then, another restore would go back to the history before this one.
  func awaitBackup() async {
    let backup = PostgresBackup(folder)
    guard backup.isOn else { return }
    progress("backing up the restored PostgreSQL")
    do { try await BackgroundThread.run { try backup.flush(patienceSeconds: 600) } } catch {
      progress("warning: \(error)")
    }
  }

  static func losses(of restore: PostgresRestore, isAccepted: Bool) -> [Loss] {
    let advice =
      restore.goesBack
      ? "to take it back in time, add --discard-nodes"
      : "to give it up, stop the cluster and move that folder away. If the nodes have started empty too, add "
        + "--discard-nodes, and also a --time before the loss if they have written to this archive"
    let state = restore.goesBack ? "with its commits after --time" : "which is older than the backup or another one"
    return restore.displacedPaths.map {
      let what = "the database in \($0), \(state) (it stays on disk as \($0).former)"
      return Loss(.forget, what, isAccepted ? .named : .lastCopy(advice: advice))
    }
  }

  private func restoreFiles(_ restore: PostgresRestore) async throws -> StoreOutcome? {
    try await BackgroundThread.run { try restore.run(progress: progress) }
  }
}
