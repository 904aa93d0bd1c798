internal import Client
public import OS
public import Settings
internal import Supervisor
public import Topology

/// Restarts the nodes of a running cluster with a master key, one at a time. Each converts its own files as it starts.
public struct ClusterConversion: Sendable {
  private static let conversionTimeoutMs: Int = 24 * 3_600_000

  private let folder: DataFolder
  private let source: MasterKeySource
  private let progress: @Sendable (String) -> Void

  public init(_ folder: DataFolder, _ source: MasterKeySource, progress: @escaping @Sendable (String) -> Void) {
    self.folder = folder
    self.source = source.absolute
    self.progress = progress
  }

  /// Can be run again after it was interrupted.
  ///
  /// - Parameter isEncrypted: whether a data directory is done.
  public func run(isEncrypted: @Sendable (String) -> Bool) async throws(CommandError) {
    _ = try ClusterDescription.ofRunning(folder)
    let held: Int32 = try await CommandLock.wait(.alone, folder, progress)
    defer { FileLock.release(held) }
    try checkSupervisor()
    if let present = folder.nodesMasterKey, present != source {
      throw CommandError("nodes are encrypted with \(present) already; run this command without naming a key")
    }
    let nodes: [DescribedProcess] = try ClusterDescription.ofRunning(folder).processes.filter { $0.role == .node }
    try giveKeyToCoordinators()
    // Nodes that are down come first: an interrupted run may have left one.
    for node: DescribedProcess in nodes where node.state(in: folder) == .down { try await convert(node) }
    try await awaitHealth()
    for node: DescribedProcess in nodes where !isEncrypted(node.dataDir) {
      try await convert(node)
      try await awaitHealth()
    }
    try await folder.sealAuditTrails(with: source, progress)
  }

  /// Without a supervisor, a node that was stopped for its conversion would not start again.
  private func checkSupervisor() throws(CommandError) {
    guard try ControlClient.ask(ControlRequest(.knowsEncryption), folder) != .done else { return }
    throw CommandError(
      "the supervisor is gone; first run: \(folder.command("down")), then up again")
  }

  /// A coordinator reads its settings again when it meets a sealed object, so it needs no restart.
  private func giveKeyToCoordinators() throws(CommandError) {
    for process: DescribedProcess in try ClusterDescription.ofRunning(folder).processes
    where process.role == .coordinator {
      let path: String = folder.settingsPath(of: process.name)
      var settings: CoordinatorSettings
      do { settings = try .load(path: path) } catch { throw CommandError("\(error)") }
      guard settings.archive != nil, settings.archive?.encryption == nil else { continue }
      settings.archive?.encryption = source
      try Files.replace(path, with: settings.yaml())
    }
  }

  private func convert(_ node: DescribedProcess) async throws(CommandError) {
    try configure(node)
    let process: ProcessCommands = try ProcessCommands(folder, node.name)
    _ = try process.stop()
    let deadline: ContinuousClock.Instant = ContinuousClock.now + .milliseconds(Readiness.timeoutMs)
    do throws(CommandError) { _ = try await process.start(until: .running) } catch {
      // A large node converts for longer than a start waits.
      guard ContinuousClock.now >= deadline else { throw error }
      _ = try await HTTPClient.during { (http) async throws(CommandError) -> Bool in
        try await Readiness(folder: folder, http: http).isServing(node.name, withinMs: Self.conversionTimeoutMs)
      }
    }
  }

  private func configure(_ node: DescribedProcess) throws(CommandError) {
    progress("encrypting \(node.name)")
    let path: String = folder.settingsPath(of: node.name)
    var settings: NodeSettings
    do { settings = try NodeSettings.load(path: path) } catch { throw CommandError("\(error)") }
    settings.encryption = source
    settings.archive?.encryption = source
    try Files.replace(path, with: settings.yaml())
    try Files.syncNames(in: folder.folder(of: node.name))
  }

  /// A node may stop only while all others can stand in for it.
  private func awaitHealth() async throws(CommandError) {
    let deadline: ContinuousClock.Instant = ContinuousClock.now + .milliseconds(Readiness.timeoutMs)
    var told: String?
    while let obstacle = try await ClusterView(of: folder).obstacles.first {
      if obstacle != told { progress("waiting: \(obstacle)") }
      told = obstacle
      guard ContinuousClock.now < deadline else {
        throw CommandError("the conversion stops because \(obstacle); run it again once the cluster is healthy")
      }
      try? await TaskTimer.sleep(for: .milliseconds(200))
    }
  }
}
