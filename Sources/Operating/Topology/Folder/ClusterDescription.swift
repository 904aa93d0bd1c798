internal import Glibc
internal import Items
package import OS
internal import Settings
package import TLS

/// A process of the running cluster as `cluster.json` lists it.
package struct DescribedProcess: Equatable, Sendable {
  package var name: String
  package var role: ProcessRole
  /// A node's number.
  package var node: Int?
  /// Nil while the process is down.
  package var identity: ProcessIdentity?
  /// `host:port`; empty for a sink, which serves nobody but on `admin`.
  package var address: String
  /// `host:port`; empty for PostgreSQL.
  package var admin: String
  /// Empty on another host.
  package var dataDir: String
  /// Where a sink writes to: a connection URL.
  package var postgres: String?
  /// Nil without TLS.
  package var certificates: CertificateFolder?
  /// The access key with which a client signs, or with which commands call a coordinator.
  package var keyFile: String?
  /// What a command was given to reach a process on another host.
  package var givenFiles: MemberFiles?
  /// As the topology names it.
  package var zone: String?
  /// The name of the host that it runs on; nil on this machine. `identity` is then that of its stand-in (``HostedNodes``).
  package var host: String?
  /// Further members that a service gives its entry.
  package var details: [String: String] = [:]

  package init(
    name: String, role: ProcessRole, node: Int? = nil, identity: ProcessIdentity? = nil, address: String, admin: String,
    dataDir: String, postgres: String? = nil, certificates: CertificateFolder? = nil, keyFile: String? = nil,
    givenFiles: MemberFiles? = nil, zone: String? = nil, host: String? = nil
  ) {
    self.name = name
    self.role = role
    self.node = node
    self.identity = identity
    self.address = address
    self.admin = admin
    self.dataDir = dataDir
    self.postgres = postgres
    self.certificates = certificates
    self.keyFile = keyFile
    self.givenFiles = givenFiles
    self.zone = zone
    self.host = host
  }

  package var holdsReplicas: Bool { Files.names(in: dataDir).contains(where: Self.isReplica) }

  /// True also if the directory cannot be read. This decides whether a node's folder may be removed.
  package var mayHoldReplicas: Bool { Files.namesIfReadable(in: dataDir)?.contains(where: Self.isReplica) ?? true }

  private static func isReplica(_ name: String) -> Bool { name.hasPrefix("shard-") || name == "metadata" }
}

/// `cluster.json`: the running cluster, for scripts and for finding orphans.
package struct ClusterDescription: Equatable, Sendable {
  package struct Region: Equatable, Sendable {
    package var name: String
    /// The URL of the first coordinator.
    package var endpoint: String
    package var processes: [DescribedProcess]
    /// Nil unless its PostgreSQL fails over by itself.
    package var failover: FailoverAddresses?

    package init(name: String, endpoint: String, processes: [DescribedProcess], failover: FailoverAddresses? = nil) {
      self.name = name
      self.endpoint = endpoint
      self.processes = processes
      self.failover = failover
    }
  }

  package var cluster: String
  package var topology: String
  /// Process ids and start times of an earlier boot mean nothing.
  package var bootID: String
  package var supervisor: ProcessIdentity
  /// The ``regions`` and the ``quorum``.
  package var clusters: [Region]
  package var faults = ClusterFaults()
  /// Whether the start has come to its end: until then the cluster ends with the command that starts it.
  package var isComplete = true
  /// The URL of the operator's page, which the supervisor serves.
  package var page: String?

  package init(
    cluster: String, topology: String, bootID: String, supervisor: ProcessIdentity, regions: [Region],
    faults: ClusterFaults = ClusterFaults(), isComplete: Bool = true, page: String? = nil
  ) {
    self.cluster = cluster
    self.topology = topology
    self.bootID = bootID
    self.supervisor = supervisor
    clusters = regions
    self.faults = faults
    self.isComplete = isComplete
    self.page = page
  }

  package var processes: [DescribedProcess] { clusters.flatMap(\.processes) }

  package func process(named name: String) -> DescribedProcess? { processes.first { $0.name == name } }

  package func region(with process: String) -> Region? {
    clusters.first { $0.processes.contains { $0.name == process } }
  }

  /// Tells the faults which processes are behind a firewall.
  package mutating func noteHosts() {
    faults.hosted = processes.filter { $0.host != nil }.map(\.name)
    faults.unhosted = faults.hosted.isEmpty ? [] : processes.filter { $0.role == .coordinator }.map(\.name)
  }

  package mutating func update(_ name: String, _ identity: ProcessIdentity?) {
    for region in clusters.indices {
      for index in clusters[region].processes.indices where clusters[region].processes[index].name == name {
        clusters[region].processes[index].identity = identity
      }
    }
  }

  /// - Throws: with the names that there are, where `name` is none of them.
  package func known(_ name: String) throws(CommandError) -> DescribedProcess {
    if let process = process(named: name) { return process }
    let names = processes.map(\.name)
    let hint = NearestName.of(name, among: names).map { "; did you mean '\($0)'?" } ?? ""
    throw CommandError("there is no '\(name)': there are \(names.joined(separator: ", "))\(hint)", exitCode: 2)
  }

  /// - Throws: where no cluster runs here.
  package static func ofRunning(_ folder: DataFolder) throws(CommandError) -> ClusterDescription {
    if let description = try load(folder) { return description }
    let former: String? = folder.holdsCluster ? try ClusterState.load(folder)?.lastTopology : nil
    throw CommandError(
      "no cluster is up in \(folder.path); start \(former == nil ? "one" : "it") with: "
        + folder.command("up --topology \(ShellWord.quoted(former ?? "local"))"))
  }

  /// Nil where no cluster runs here. The file in a copied or moved folder describes another folder's processes and data, so
  /// it does not count.
  package static func load(_ folder: DataFolder) throws(CommandError) -> ClusterDescription? {
    guard let bytes = try Files.read(folder.descriptionPath) else { return nil }
    guard let json = try? JSONValue(parsing: bytes), let description = ClusterDescription(json) else {
      if folder.isForeign(folder.descriptionPath) { return nil }
      throw CommandError(
        "\(folder.descriptionPath) is damaged; run \(folder.command("down")), which does not need it")
    }
    let isOwn: Bool = description.processes.allSatisfy {
      ["", folder.dataPath(of: $0.name), folder.folder(of: $0.name)].contains($0.dataDir)
    }
    return isOwn ? description : nil
  }

  package func save(_ folder: DataFolder) throws(CommandError) {
    try Files.replace(folder.descriptionPath, with: json.indented)
  }

  /// Records a process that has just started, or kills it: commands would take an unrecorded process for dead.
  package func save(_ folder: DataFolder, orKill name: String) throws(CommandError) {
    do throws(CommandError) {
      try save(folder)
    } catch {
      if let started: DescribedProcess = process(named: name), let identity: ProcessIdentity = started.identity {
        _ = started.role.deliver(SIGKILL, to: identity.pid)
        _ = Termination.waitUntilDead([identity], timeoutMs: Termination.killTimeoutMs)
      }
      throw error
    }
  }

  /// The value of ``PeerCoordinator/variable`` for a coordinator.
  package func otherCoordinators(than name: String) -> String {
    let peers: [PeerCoordinator] = regions.flatMap { region in
      region.processes.filter { $0.role == .coordinator && $0.name != name }.map { process in
        PeerCoordinator(name: process.name, region: region.name, admin: process.admin)
      }
    }
    return peers.map(\.description).joined(separator: ",")
  }
}

extension ClusterDescription.Region {
  package var nodes: [DescribedProcess] { processes.filter { $0.role == .node } }
}

extension ClusterDescription.Region {
  /// How many replicas a shard has, judged by the folders: the number may have changed since the first start.
  package func copies(planned: Int) -> Int {
    let found = nodes.count { !Files.names(in: "\($0.dataDir)/metadata").isEmpty }
    return nodes.allSatisfy(\.holdsReplicas) ? found : max(found, planned)
  }
}
