internal import Client
internal import Glibc
internal import Settings

/// `gantry cluster restore` for a local cluster: starts a new one in the folder, and fills it from the archive.
package struct ClusterRestore: Sendable {
  private let folder: DataFolder
  private let source: String
  private let progress: @Sendable (String) -> Void
  package var recovery: TableRecovery = TableRecovery()
  package var publicPort: Int?
  package var mirror: MirrorChoice = .asInTopology
  package var separatesAccessKeys: Bool = false
  /// Nodes that still hold data start empty. Their folders are renamed, not removed.
  package var discardsNodes: Bool = false
  /// False: the cluster ends with this process.
  package var staysUp: Bool = true

  /// - Parameter topology: nil: the one that the folder's cluster was started with.
  package init(_ folder: DataFolder, topology: String?, progress: @escaping @Sendable (String) -> Void)
    throws(SupervisorError)
  {
    let state: ClusterState? = try ClusterState.load(folder)
    guard let source: String = topology ?? state?.lastTopology else {
      throw SupervisorError("\(folder.path) does not tell which topology it had; name it with --topology", exitCode: 2)
    }
    self.folder = folder
    self.source = source
    self.progress = progress
  }

  package func run() async throws -> RecoveryReport {
    let topology: Topology = try Topology.load(source).mirrored(mirror).separatingAccessKeys(separatesAccessKeys)
    try checkArchives(topology)
    let isNew: Bool = try await start(topology)
    let up: ClusterUp = ClusterUp(folder, topology, progress: progress)
    var report: RecoveryReport = try await HTTPClient.during { http in
      try await Readiness(folder: folder, http: http).wait()
      if isNew {
        _ = try await up.enrol()
        // Restored tables must get no sample data, also if this command is interrupted.
        try up.tell(.loaded)
        if staysUp { try up.tell(.completed) }
      }
      return try await recovery.run(try clients(http))
    }
    // A table of the topology that failed must not be made anew: its empty archive would be the newest.
    if report.failure == nil, isNew { report.warning = await complete(up) }
    if report.failure == nil, !isNew { report.warning = try unboundSink(up).map(Self.rebindWarning) }
    report.endpoint = try ClusterDescription.load(folder)?.regions.first?.endpoint
    return report
  }

  /// Does the rest of a start, and returns what is left for the operator.
  ///
  /// A sink refuses a table with a new id. Its mirror may have the lost last seconds, so only a person may rebind it.
  private func complete(_ up: ClusterUp) async -> String? {
    do throws(SupervisorError) {
      // They end if they meet their table before it has its stream.
      for process in try ClusterDescription.ofRunning(folder).processes
      where process.role.isClient && process.state(in: folder) == .down {
        _ = try ControlClient.ask(ControlRequest(.start, process.name), folder)
      }
      return try await up.complete(staysUp: staysUp).states.first.map { Self.rebindWarning($0.name) }
    } catch {
      let lines: [Substring] = error.message.split(separator: "\n")
      return "The tables are restored, but: " + (lines.prefix(1) + lines.dropFirst().suffix(1)).joined(separator: "\n")
    }
  }

  /// A sink that an earlier run left down. The commands that rebind it are printed again.
  private func unboundSink(_ up: ClusterUp) throws(SupervisorError) -> String? {
    let description: ClusterDescription = try ClusterDescription.ofRunning(folder)
    for sink: DescribedProcess in description.processes where sink.role == .sink && sink.state(in: folder) == .down {
      guard let advice: String = up.rebindAdvice(for: sink, in: description) else { continue }
      progress(advice)
      return sink.name
    }
    return nil
  }

  private static func rebindWarning(_ sink: String) -> String {
    "The tables are restored, but \(sink) stays down until you run gantry sink rebind."
  }

  private func clients(_ http: HTTPClient) throws -> [BackupClient] {
    try ClusterDescription.ofRunning(folder).regions.map {
      BackupClient(try UsersClient(of: folder, region: $0.name), http: http, progress: progress)
    }
  }

  /// Before anything is changed.
  private func checkArchives(_ topology: Topology) throws(SupervisorError) {
    let archives: [ArchiveSettings] = topology.regions.compactMap { topology.archive(of: $0.name, in: folder) }
    var empty: [String] = []
    for case .folder(let path) in archives.map(\.place) where Files.names(in: path).isEmpty { empty.append(path) }
    if archives.isEmpty { throw SupervisorError("\(source) has `archive: off`, so there is nothing to restore from") }
    guard empty.count < archives.count else {
      throw SupervisorError("there is no archive in \(empty.joined(separator: ", ")); nothing was changed")
    }
  }

  /// Returns false if a cluster serves in the folder already. It then gets the tables that it lacks.
  private func start(_ topology: Topology) async throws -> Bool {
    let holders: [String] = folder.nodesWithData(topology)
    if !discardsNodes, !holders.isEmpty {
      if await isServing() {
        try TopologyDrift(topology: topology, folder: folder).requireProtections(try .ofRunning(folder))
        return false
      }
      throw SupervisorError(
        "these nodes still hold data: \(holders.joined(separator: ", ")). If a majority has its data, "
          + "start the cluster and replace the others. If not, or if a restore was interrupted, add --discard-nodes")
    }
    try folder.checkNames(for: topology)
    try ClusterDown(folder).stop()
    try discard(folder.nodesWithData(topology))
    try renewIdentity()
    progress("starting a new cluster from \(source)")
    let outcome: DetachedSupervisor.Outcome = try DetachedSupervisor.start(
      folder, topology: source, publicPort: publicPort ?? formerPort(topology), mirror: mirror,
      separatesAccessKeys: separatesAccessKeys, isWatched: !staysUp)
    guard case .started = outcome else {
      throw SupervisorError("another command has started the cluster in \(folder.path)")
    }
    return true
  }

  /// What `--port` has to be for the first coordinator to listen where it did.
  private func formerPort(_ topology: Topology) -> Int? {
    guard let first: Topology.Coordinator = topology.regions.first?.coordinators.first,
      let port: Int = (try? ClusterState.load(folder))?.ports(of: first.name)?.listen, port != first.port
    else { return nil }
    return Ports.range.contains(port) ? 0 : port
  }

  private func isServing() async -> Bool {
    await HTTPClient.during { http in
      guard let regions: [BackupClient] = try? clients(http) else { return false }
      for region in regions {
        let once: DynamoClient = DynamoClient(
          endpoints: region.client.endpoints, region: region.client.region, http: http, retries: .none)
        do throws(CallError) { _ = try await once.call("ListTables", body: Array("{}".utf8)) } catch {
          if error.isTransient { return false }
        }
      }
      return true
    }
  }

  private func discard(_ nodes: [String]) throws(SupervisorError) {
    for node: String in nodes {
      progress("the data of \(node) is kept in \(try folder.discardData(of: node, atMs: BackupTime.now.milliseconds))")
    }
  }

  /// A node of the old cluster must not join the new one (TRAPS 41). The ports stay, so clients find it.
  private func renewIdentity() throws(SupervisorError) {
    guard var state: ClusterState = try ClusterState.load(folder) else { return }
    (state.cluster, state.members) = (Recovery.mintClusterID(), [])
    try state.save(folder)
  }
}

extension DataFolder {
  func nodesWithData(_ topology: Topology) -> [String] {
    let added: [String] = (try? ClusterState.load(self))?.members.flatMap { $0.nodes.map(\.name) } ?? []
    return Set(topology.regions.flatMap(\.nodes) + added).filter { !Files.names(in: dataPath(of: $0)).isEmpty }.sorted()
  }
}
