internal import Admin
internal import Glibc
internal import Items
internal import Lifecycle
internal import OS
internal import Settings
internal import Supervisor
internal import Topology

/// The cluster that a drill breaks: one of its own in a temporary folder, or one that runs already.
struct DrilledCluster: Sendable {
  let folder: DataFolder
  /// Started by the drill, so ended by it.
  let isOwn: Bool
  /// It outlives this process.
  var staysUp: Bool = true
  /// Those that it was started with.
  var flags = EmulationFlags()
  /// Those of the fault `scan`.
  let readers = HeavyReaders()
  /// Those of the fault `flood`.
  let flood = FloodClients()
  /// Of the faults `detach` and `promote`.
  let standby = StandbyWatch()
  /// Of the faults `add`, `drain` and `replace`.
  let members: MemberSteps = MemberSteps()
  let shardChanges = ShardChanges()
  /// Of the fault `errors`.
  let rules: DrillRules = DrillRules()
  /// Of a ``Disaster``.
  let restore: RestoreDrill = RestoreDrill()
  /// Of the fault `kill-application`.
  let command = RunningCommand()

  /// Whether the drill ends the faults that are left. A kept cluster stays as a complete drill leaves it.
  var needsRepair: Bool { !isOwn || staysUp && Task.isCancelled }

  private static let healthTimeout: Duration = .seconds(20)

  /// Starts a topology in a new folder on free ports. Where that fails or is cancelled, nothing is left of it.
  ///
  /// - Parameters:
  ///   - earlier: the release that starts it. Such a cluster outlives this process unless it is removed.
  ///   - staysUp: false: the cluster ends with this process, however that ends.
  static func start(
    _ topology: String, tables: StartingTables, flags: EmulationFlags, earlier: EarlierRelease?, hosts: HostList?,
    staysUp: Bool, _ progress: @escaping @Sendable (String) -> Void
  ) async throws -> DrilledCluster {
    let plan = try Topology.load(topology).adding(tables).emulating(flags).placed(on: hosts)
    let cluster = DrilledCluster(folder: try newFolder(), isOwn: true, staysUp: staysUp, flags: flags)
    progress("starting \(topology) in \(cluster.folder.path)\(hosts == nil ? "" : ", with \(plan.placesText)")")
    if flags.isLikeAmazon { progress(plan.likenessToAmazon) }
    do {
      try Task.checkCancellation()
      if let earlier {
        try await earlier.start(topology, in: cluster.folder)
        return cluster
      }
      let outcome: DetachedSupervisor.Outcome = try DetachedSupervisor.start(
        cluster.folder, topology: topology, publicPort: 0, flags: flags, hosts: hosts,
        isWatched: !staysUp)
      guard case .started = outcome else {
        throw DrillError("another cluster runs in the new folder \(cluster.folder.path)")
      }
      _ = try await OnCancel.abandon {
        try await ClusterUp(cluster.folder, plan, progress: progress).complete(staysUp: staysUp)
      }
    } catch {
      cluster.remove(progress)
      throw error
    }
    return cluster
  }

  private static func newFolder() throws -> DataFolder {
    let path = try temporaryFolder()
    do { return try DataFolder(making: path) } catch {
      rmdir(path)
      throw error
    }
  }

  private static func temporaryFolder() throws -> String {
    let parent = getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp"
    var template = Array("\(parent)/gantry-drill-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else {
      throw DrillError("cannot create a folder in \(parent): \(String(cString: strerror(errno)))")
    }
    return template.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }
  }

  /// Uses the cluster that is up in a folder.
  static func existing(_ path: String) async throws -> DrilledCluster {
    let cluster = DrilledCluster(folder: try DataFolder(existing: path), isOwn: false)
    _ = try await cluster.view()
    return cluster
  }

  func view(checksums: Bool = false) async throws -> ClusterView {
    try await OnCancel.abandon { try await ClusterView(of: folder, checksums: checksums) }
  }

  /// The cluster before a drill. Waits a while, since a new cluster's sink is ready some seconds after its nodes.
  func healthyView() async throws -> ClusterView {
    try await refuseFaults()
    let deadline: ContinuousClock.Instant = .now + Self.healthTimeout
    while true {
      let view: ClusterView = try await view()
      guard let obstacle: String = view.obstacles.first else { return view }
      // A new cluster with zones first moves replicas apart.
      let hasZones: Bool = view.processes.contains { $0.zone != nil }
      let more: Duration = hasZones ? .seconds(160) : .seconds(0)
      guard ContinuousClock.now < deadline + more else {
        throw DrillError("the cluster is not healthy before the drill begins: \(obstacle)")
      }
      try await TaskTimer.sleep(for: .milliseconds(50))
    }
  }

  /// What is broken already would be taken for the drill's work, and ended with it.
  private func refuseFaults() async throws {
    let faults: String = try look().cluster.faultText
    guard faults.isEmpty else {
      throw DrillError(
        "the cluster is broken before the drill begins: \(faults). Repair it first (gantry cluster heal, clock, disk, "
          + "resume-replication)")
    }
    guard !isOwn, let rules: [ErrorRuleState] = try? await ErrorCommands(folder).list() else { return }
    guard !rules.contains(where: \.isActive) else {
      throw DrillError("errors are injected before the drill begins; end them with: \(folder.command("errors heal"))")
    }
  }

  /// The table that the gateway writes to. Nil without a gateway.
  func gatewayTable(_ view: ClusterView) throws -> String? {
    guard let gateway = view.processes.first(where: { $0.address == view.gateway }) else { return nil }
    let path: String = folder.settingsPath(of: gateway.name)
    guard let table = try SettingsValue.parse(TextFile.read(path), file: path)?["table"]?.text else {
      throw SettingsError(file: path, "it names no table; start the cluster again")
    }
    return table
  }

  /// The topology that the cluster was started with, as `cluster.json` tells it; nil where that tells none.
  var topology: String? {
    let description = try? Files.read("\(folder.path)/cluster.json").flatMap { try? JSONValue(parsing: $0) }
    return description?["topology"]?.text
  }

  /// Stops the drill's own cluster and removes its folder, or tells why that is not possible, and where it is.
  func remove(_ notes: (String) -> Void) {
    let down = ClusterDown(folder)
    do {
      try down.stop()
      guard access(folder.path, F_OK) == 0 else { return }
      // A wipe leaves them, but this folder is temporary.
      try Files.removeTree(folder.bucketsPath)
      try down.wipe()
    } catch {
      notes("the drill's cluster is left: \(error); remove it with: \(folder.command("down --wipe"))")
    }
  }
}

/// Why a drill could not be run: nothing is known then of what it should have shown.
public struct DrillError: Error, Sendable, CustomStringConvertible {
  public var description: String

  init(_ description: String) { self.description = description }

  /// Somebody has ended the drill before there was anything to report.
  static let interrupted = DrillError("interrupted before the load began: there is nothing to report")
}
