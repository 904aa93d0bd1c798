internal import Admin
internal import Client
internal import Glibc
package import Items
package import Losses
package import OS
internal import Restoring
package import Settings
internal import Supervisor
package import Topology

/// The part of `gantry cluster salvage` that stops and starts one region of a local cluster, and exchanges its directories.
package struct ClusterSalvage: Sendable {
  private let folder: DataFolder
  private let progress: @Sendable (String) -> Void
  private let atMs = BackupTime.now.milliseconds

  /// Keeps other commands that change the cluster waiting until this process ends.
  package init(_ folder: DataFolder, progress: @escaping @Sendable (String) -> Void) async throws(CommandError) {
    guard try ClusterState.load(folder) != nil else { throw CommandError("there is no cluster in \(folder.path)") }
    _ = try await CommandLock.wait(.alone, folder, progress)
    self.folder = folder
    self.progress = progress
  }

  package static func newClusterID() -> String { Recovery.mintClusterID() }

  /// The settings of the nodes that still have some, by region.
  package static func regions(of folder: DataFolder) -> [String: [NodeSettings]] {
    let all = folder.lastSettings.map { node in
      var settings = node.settings
      settings.data = folder.dataPath(of: node.name)
      settings.archive = settings.archive.map { folder.moved($0, from: node.folder) }
      return settings
    }
    return Dictionary(grouping: all, by: \.region)
  }

  /// Regions whose new directories are written, and whose salvage has not ended.
  package func unfinished() throws(CommandError) -> [String] {
    try SalvageRecord.all(in: folder).filter { $0.phase != .done }.map(\.region)
  }

  package func newDataPath(of node: String) -> String { folder.dataPath(of: node) + ".salvaged" }

  package func losses(of nodes: [String]) -> [Loss] {
    nodes.filter { !Files.names(in: folder.dataPath(of: $0)).isEmpty }.map {
      Loss(.overwrite, "the data directory of \($0)", .copied("in \(folder.dataPath(of: $0)).discarded-\(atMs)"))
    }
  }

  /// Nil if the cluster's topology cannot be read any more.
  package func triggerGaps(in region: String) -> TriggerGaps? {
    guard let topology = folder.lastTopology else { return nil }
    return TriggerGaps(topology.confined(to: folder), in: folder).only(in: [region])
  }

  /// A rename would leave the disk behind a link, and fails for a mount point.
  package func requirePlainFolders(of nodes: [String]) throws(CommandError) {
    for node in nodes {
      var (data, parent) = (stat(), stat())
      guard lstat(folder.dataPath(of: node), &data) == 0, stat(folder.folder(of: node), &parent) == 0,
        data.st_mode & S_IFMT != S_IFDIR || data.st_dev != parent.st_dev
      else { continue }
      throw CommandError(
        "\(folder.dataPath(of: node)) is a link or a mount point, so it cannot be exchanged. Stop the cluster, put a "
          + "plain copy in its place, and run this command again")
    }
  }

  /// Stops the region and has its new directories written. If that fails, the region starts again as it was.
  ///
  /// - Parameter write: fills ``newDataPath(of:)`` of each node, and returns the report.
  package func prepare(_ region: String, nodes: [String], write: () throws -> JSONValue) throws {
    let stopped = try stop(region)
    for node in nodes { awaitRelease(of: node) }
    var record: SalvageRecord
    do {
      for node in nodes { try Files.removeTree(newDataPath(of: node)) }
      record = try SalvageRecord(
        cluster: ClusterState.load(folder)?.cluster ?? "", region: region, atMs: atMs, nodes: nodes, report: write())
      for node in nodes {
        try record.mark(newDataPath(of: node))
        try Files.syncNames(in: folder.folder(of: node))
      }
    } catch {
      for node in nodes { try? Files.removeTree(newDataPath(of: node)) }
      for name in stopped { _ = try? ControlClient.ask(ControlRequest(.start, name), folder) }
      throw error
    }
    try record.save(as: .installing, in: folder)
  }

  /// Puts the new directories in place. Returns the report.
  package func install(_ region: String) throws(CommandError) -> JSONValue {
    var record = try record(of: region)
    guard record.phase == .installing else { return record.report }
    _ = try stop(region)
    for node in record.nodes where Files.exists(newDataPath(of: node)) {
      let data = folder.dataPath(of: node)
      if !Files.names(in: data).isEmpty { _ = try folder.discardData(of: node, atMs: record.atMs) }
      guard rename(newDataPath(of: node), data) == 0 else { throw .system("cannot create \(data)", errno) }
      try Files.syncNames(in: folder.folder(of: node))
    }
    try record.save(as: .starting, in: folder)
    return record.report
  }

  /// Starts the region and renews its global tables. If the cluster is down, its next start does that.
  package func resume(_ region: String) async throws(CommandError) {
    let processes = try processes(of: region)
    guard !processes.isEmpty else { return progress("the cluster is down; to start it: \(folder.command("up"))") }
    progress("starting \(region)")
    let servers = processes.filter { !$0.role.isClient }.map(\.name)
    for name in servers { _ = try await ProcessCommands(folder, name).start(until: .running) }
    let problems = try await HTTPClient.during { (http) async throws(CommandError) in
      try await Readiness(folder: folder, http: http).wait(for: servers)
      return try await SalvagedReplicas(folder: folder, http: http, progress: progress).renew(after: record(of: region))
    }
    for client in processes where client.role.isClient {
      do { _ = try await ProcessCommands(folder, client.name).start() } catch {
        progress((try? rebindAdvice(for: client)) ?? "\(error)")
      }
    }
    guard problems.isEmpty else { throw CommandError(problems.joined(separator: "\n")) }
  }

  private func rebindAdvice(for sink: DescribedProcess) throws -> String? {
    guard let source = try ClusterState.load(folder)?.lastTopology else { return nil }
    return try ClusterUp(folder, Topology.load(source, for: folder), progress: progress)
      .rebindAdvice(for: sink, in: .ofRunning(folder))
  }

  private func record(of region: String) throws(CommandError) -> SalvageRecord {
    guard let record = try SalvageRecord.all(in: folder).first(where: { $0.region == region }) else {
      throw CommandError("\(folder.salvagePath) was removed during the salvage")
    }
    return record
  }

  /// Those that remember anything of the region's data. Empty if the cluster is down.
  private func processes(of region: String) throws(CommandError) -> [DescribedProcess] {
    guard let description = try ClusterDescription.load(folder),
      folder.isLocked() || description.processes.contains(where: { $0.state(in: folder) != .down })
    else { return [] }
    return description.regions.filter { $0.name == region }.flatMap(\.processes).filter {
      !$0.role.isOfPostgres && !$0.role.isOptional
    }
  }

  /// The last threads of a node that has ended may hold its directory for a moment.
  private func awaitRelease(of node: String) {
    let lock = "\(folder.dataPath(of: node))/lock"
    let deadline = ContinuousClock.now + .milliseconds(Termination.killTimeoutMs)
    while Files.exists(lock), ContinuousClock.now < deadline {
      if let held = try? DataFolder.take(lock, LOCK_EX) { return FileLock.release(held) }
      Pause.milliseconds(5)
    }
  }

  /// Returns the processes that ran.
  private func stop(_ region: String) throws(CommandError) -> [String] {
    let running = try processes(of: region).filter { $0.state(in: folder) != .down }.map(\.name)
    for name in running.reversed() {
      progress("stopping \(name)")
      _ = try ProcessCommands(folder, name).stop()
    }
    return running
  }
}
