internal import Glibc
internal import Items
internal import Settings
internal import TLS

/// What a process does, as the command line and `cluster.json` call it.
enum ProcessRole: String, Sendable, CaseIterable {
  case node, coordinator, postgres, sink, gateway, board, day

  static let department: [ProcessRole] = [.gateway, .board, .day]

  /// Whether it needs the public API and a table before it can be ready.
  var isClient: Bool { self == .sink || Self.department.contains(self) }

  /// A cluster is healthy without it. People stop the synthetic day when they have seen enough.
  var isOptional: Bool { self == .day }

  /// The words after `gantry` that start it.
  var command: [String] {
    switch self {
    case .gateway: ["hl7"]
    case .day: ["hl7", "day"]
    case .node, .coordinator, .postgres, .sink, .board: [rawValue]
    }
  }

  /// Whether it takes part in the cluster's own traffic, so that links of it can be cut.
  var hasLinks: Bool { self == .node || self == .coordinator }

  /// The order in which kinds of process are ended: who asks before who answers.
  static let endOrder: [ProcessRole] = [.day, .gateway, .board, .sink, .coordinator, .node, .postgres]
}

/// A process of the running cluster as `cluster.json` lists it.
struct DescribedProcess: Equatable, Sendable {
  var name: String
  var role: ProcessRole
  /// A node's number.
  var node: Int?
  /// Nil while the process is down.
  var identity: ProcessIdentity?
  /// `host:port`; empty for a sink, which serves nobody but on `admin`.
  var address: String
  /// `host:port`; empty for PostgreSQL.
  var admin: String
  /// Empty on another host.
  var dataDir: String
  /// Where a sink writes to: a connection URL.
  var postgres: String?
  /// Nil without TLS.
  var certificates: CertificateFolder?
  /// The access key with which a client signs, or with which commands call a coordinator.
  var keyFile: String?
  /// What a command was given to reach a process on another host.
  var givenFiles: MemberFiles?
  /// As the topology names it.
  var zone: String?
  /// The name of the host that it runs on; nil on this machine. `identity` is then that of its stand-in (``HostedNodes``).
  var host: String?
}

/// `cluster.json`: the running cluster, for scripts and for finding orphans.
struct ClusterDescription: Equatable, Sendable {
  struct Region: Equatable, Sendable {
    var name: String
    /// The URL of the first coordinator.
    var endpoint: String
    var processes: [DescribedProcess]
  }

  var cluster: String
  var topology: String
  /// Process ids and start times of an earlier boot mean nothing.
  var bootID: String
  var supervisor: ProcessIdentity
  var regions: [Region]
  var faults = ClusterFaults()
  /// Whether the start has come to its end: until then the cluster ends with the command that starts it.
  var isComplete = true
  /// The URL of the operator's page, which the supervisor serves.
  var page: String?

  var processes: [DescribedProcess] { regions.flatMap(\.processes) }

  func process(named name: String) -> DescribedProcess? { processes.first { $0.name == name } }

  func region(with process: String) -> Region? { regions.first { $0.processes.contains { $0.name == process } } }

  /// Tells the faults which processes are behind a firewall.
  mutating func noteHosts() {
    faults.hosted = processes.filter { $0.host != nil }.map(\.name)
    faults.unhosted = faults.hosted.isEmpty ? [] : processes.filter { $0.role == .coordinator }.map(\.name)
  }

  mutating func update(_ name: String, _ identity: ProcessIdentity?) {
    for region in regions.indices {
      for index in regions[region].processes.indices where regions[region].processes[index].name == name {
        regions[region].processes[index].identity = identity
      }
    }
  }

  /// - Throws: with the names that there are, where `name` is none of them.
  func known(_ name: String) throws(SupervisorError) -> DescribedProcess {
    if let process = process(named: name) { return process }
    let names = processes.map(\.name)
    let hint = NearestName.of(name, among: names).map { "; did you mean '\($0)'?" } ?? ""
    throw SupervisorError("there is no '\(name)': there are \(names.joined(separator: ", "))\(hint)", exitCode: 2)
  }

  /// - Throws: where no cluster runs here.
  static func ofRunning(_ folder: DataFolder) throws(SupervisorError) -> ClusterDescription {
    if let description = try load(folder) { return description }
    let former: String? = folder.holdsCluster ? try ClusterState.load(folder)?.lastTopology : nil
    throw SupervisorError(
      "no cluster is up in \(folder.path); start \(former == nil ? "one" : "it") with: "
        + folder.command("up --topology \(ShellWord.quoted(former ?? "local"))"))
  }

  /// Nil where no cluster runs here. The file in a copied or moved folder describes another folder's processes and data, so
  /// it does not count.
  static func load(_ folder: DataFolder) throws(SupervisorError) -> ClusterDescription? {
    guard let bytes = try Files.read(folder.descriptionPath) else { return nil }
    guard let json = try? JSONValue(parsing: bytes), let description = ClusterDescription(json) else {
      if folder.isForeign(folder.descriptionPath) { return nil }
      throw SupervisorError(
        "\(folder.descriptionPath) is damaged; run \(folder.command("down")), which does not need it")
    }
    let isOwn: Bool = description.processes.allSatisfy {
      ["", folder.dataPath(of: $0.name), folder.folder(of: $0.name)].contains($0.dataDir)
    }
    return isOwn ? description : nil
  }

  func save(_ folder: DataFolder) throws(SupervisorError) {
    try Files.replace(folder.descriptionPath, with: json.indented)
  }

  /// Records a process that has just started, or kills it: commands would take an unrecorded process for dead.
  func save(_ folder: DataFolder, orKill name: String) throws(SupervisorError) {
    do throws(SupervisorError) {
      try save(folder)
    } catch {
      if let started: DescribedProcess = process(named: name), let identity: ProcessIdentity = started.identity {
        _ = started.role.deliver(SIGKILL, to: identity.pid)
        _ = Termination.waitUntilDead([identity], timeoutMs: Termination.killTimeoutMs)
      }
      throw error
    }
  }
}
