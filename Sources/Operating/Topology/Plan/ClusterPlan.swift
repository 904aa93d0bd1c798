internal import OS
internal import Settings

/// A topology with every port, path and settings file decided.
package struct ClusterPlan: Sendable {
  package struct Process: Sendable {
    package var name: String
    package var role: ProcessRole
    package var node: Int?
    package var listen: String
    package var admin: String
    package var dataDir: String
    /// The text of its settings file; nil for PostgreSQL.
    package var settings: String?
    /// Where a sink writes to.
    package var postgres: String?
    /// Of a PostgreSQL with a standby, and of the standby.
    package var partner: Partner?
    /// The default of a PostgreSQL's sessions.
    package var timeZone: String?
    /// Nil without TLS.
    package var certificates: CertificateFolder?
    /// Further names for its certificate.
    var hosts: [String] = []
    /// Nil without authentication.
    package var keyFile: String?
    package var zone: String?
    /// Nil on this machine.
    package var host: DrillHost?
    /// A service's further members in `cluster.json`.
    package var details: [String: String] = [:]
  }

  package struct Region: Sendable {
    package var name: String
    /// Nodes in the order of their numbers, then coordinators, then PostgreSQL, the sink and the services.
    package var processes: [Process]
    package var failover: FailoverAddresses?
  }

  /// The quorum of strong tables comes last.
  package var regions: [Region]
  private let scheme: String

  /// - Parameter ports: one entry for every process of the topology.
  package init(_ topology: Topology, _ state: ClusterState, _ folder: DataFolder) {
    let topology: Topology = topology.withKeys(in: folder)
    scheme = topology.scheme
    let all = topology.regions.map { region in
      RegionEndpoints(
        name: region.name, endpoints: region.coordinators.map { Self.address(Self.ports(state, $0.name).listen) })
    }
    let nodes = topology.clusters.map { region in
      RegionNodes(
        name: region.name, cluster: state.cluster(of: region.name, among: topology.regions.map(\.name)),
        nodes: region.numbered.map { name, number in
          NodeAddress(
            name: name, node: number, address: Self.address(Self.ports(state, name).listen, on: topology.hosts[name]),
            zone: region.zones[name] ?? "")
        })
    }
    let quorum = nodes.first { $0.name == topology.quorum?.name }.map {
      QuorumSettings(cluster: $0.cluster, nodes: $0.nodes)
    }
    regions = zip(topology.clusters, nodes).map { region, own in
      let (cluster, addresses) = (own.cluster, own.nodes)
      let others = nodes.filter { $0.name != region.name }
      let nodes = addresses.map { Self.node($0, addresses, others, region, cluster, topology, state, folder) }
      let coordinators = region.coordinators.map {
        Self.coordinator($0, addresses, region, cluster, all.count > 1 ? all : [], quorum, topology, state, folder)
      }
      return Region(name: region.name, processes: nodes + coordinators)
    }
    regions[0].failover = Self.failoverAddresses(topology, state, folder)
    if let postgres = topology.postgres {
      regions[0].processes += Self.postgres(postgres, timeZone: topology.timeZone, state, folder)
    }
    if let sink = topology.sink {
      regions[0].processes.append(Self.sink(sink, topology, state, folder, endpoints: all[0].endpoints))
    }
    let mirror = regions[0].processes.first { $0.role == .sink }?.postgres
    regions[0].processes += topology.services.map {
      Self.service($0, topology, state, folder, endpoints: all[0].endpoints, mirror: mirror)
    }
    for region in regions.indices {
      for index in regions[region].processes.indices {
        regions[region].processes[index].certificates = topology.certificates(in: folder)
        regions[region].processes[index].keyFile = topology.keyFile(of: regions[region].processes[index], in: folder)
      }
    }
  }

  package static func postgres(
    _ postgres: Topology.Postgres, timeZone: String?, _ state: ClusterState, _ folder: DataFolder
  ) -> [Process] {
    var processes = postgres.failsOver ? failoverProcesses(postgres, state, folder) : servers(postgres, state, folder)
    for index in processes.indices where postgres.servers.contains(processes[index].name) {
      processes[index].timeZone = timeZone
    }
    return processes
  }

  private static func servers(_ postgres: Topology.Postgres, _ state: ClusterState, _ folder: DataFolder) -> [Process] {
    let servers = postgres.servers.map { Partner(name: $0, port: ports(state, $0).listen) }
    return servers.map { server in
      Process(
        name: server.name, role: .postgres, node: nil, listen: address(server.port), admin: "",
        dataDir: folder.dataPath(of: server.name), partner: servers.first { $0.name != server.name })
    }
  }

  /// For writing. Nil if the cluster has no PostgreSQL of its own.
  static func ownPostgresURL(_ topology: Topology, _ state: ClusterState, _ folder: DataFolder) -> String? {
    guard let postgres = topology.postgres else { return nil }
    return failoverAddresses(topology, state, folder)?.writeURL
      ?? PostgresLogin(folder, postgres.name).url(
        ports: postgres.servers.map { ports(state, $0).listen }, isSecure: topology.requiresTLS)
  }

  private static func sink(
    _ sink: Topology.Sink, _ topology: Topology, _ state: ClusterState, _ folder: DataFolder, endpoints: [String]
  ) -> Process {
    guard let url = sink.postgres ?? ownPostgresURL(topology, state, folder) else {
      fatalError("A sink was planned without a PostgreSQL.")
    }
    let settings = SinkSettings(
      name: sink.name, endpoint: endpoints.map { "\(topology.scheme)://\($0)" }.joined(separator: ","),
      region: topology.regions[0].name, table: sink.table, postgres: url, mapping: sink.mapping.map(Files.absolute),
      admin: address(ports(state, sink.name).admin), awaitsTable: true,
      createsTables: sink.createsTables && sink.mapping != nil,
      logFormat: topology.logFormat, logLevel: topology.logLevel)
    return Process(
      name: sink.name, role: .sink, node: nil, listen: "", admin: settings.admin ?? "",
      dataDir: folder.folder(of: sink.name), settings: settings.yaml(), postgres: url)
  }

  /// What clients of a region are told.
  package func endpoint(of region: Region) -> String {
    region.processes.first { $0.role == .coordinator }.map { "\(scheme)://\($0.listen)" } ?? ""
  }

  private static func node(
    _ own: NodeAddress, _ peers: [NodeAddress], _ others: [RegionNodes], _ region: Topology.Region,
    _ cluster: String, _ topology: Topology, _ state: ClusterState, _ folder: DataFolder
  ) -> Process {
    let host: DrillHost? = topology.hosts[own.name]
    let admin: String = address(ports(state, own.name).admin, on: host)
    let data: String = host.map { $0.workFolder(of: state.cluster) + "/data" } ?? folder.dataPath(of: own.name)
    var settings = NodeSettings(
      cluster: cluster, region: region.name, name: own.name, node: own.node, listen: own.address, admin: admin,
      data: data, peers: peers, founders: region.founderNumbers, regions: others, shards: region.shards,
      replication: region.replication,
      tuning: topology.nodeSettings, logFormat: topology.logFormat, logLevel: topology.logLevel)
    if region.name == topology.quorum?.name {
      settings.tuning = topology.quorumTuning
    } else {
      settings.splits = topology.splits
      settings.repairAfterSeconds = topology.repairAfterSeconds
    }
    settings.tls = topology.certificates(in: folder)?.settings(of: own.name)
    settings.residency = topology.residency
    settings.residencyKeyFile = topology.residencyKeyFile
    settings.encryption = topology.encryption ?? folder.nodesMasterKey
    settings.archive = topology.archive(of: region.name, in: folder)
    settings.insecureListen = host != nil
    return Process(
      name: own.name, role: .node, node: Int(own.node), listen: own.address, admin: admin,
      dataDir: host == nil ? data : "", settings: settings.yaml(), zone: region.zones[own.name], host: host)
  }

  private static func coordinator(
    _ coordinator: Topology.Coordinator, _ nodes: [NodeAddress], _ region: Topology.Region, _ cluster: String,
    _ regions: [RegionEndpoints], _ quorum: QuorumSettings?, _ topology: Topology, _ state: ClusterState,
    _ folder: DataFolder
  ) -> Process {
    let ports = ports(state, coordinator.name)
    var settings = CoordinatorSettings(
      cluster: cluster, region: region.name, name: coordinator.name, listen: address(ports.listen),
      admin: address(ports.admin), nodes: nodes, regions: regions, loops: coordinator.loops,
      corsOrigins: coordinator.corsOrigins, allowedHosts: coordinator.allowedHosts + topology.exposure.hosts,
      timeToLiveIntervalMs: coordinator.timeToLiveIntervalMs, logFormat: topology.logFormat,
      logLevel: topology.logLevel)
    settings.tls = topology.certificates(in: folder)?.settings(of: coordinator.name)
    settings.quorum = quorum
    settings.apiCertificate = topology.apiCertificate
    topology.exposure.apply(to: &settings, port: ports.listen)
    settings.traces = topology.traces
    settings.awaitsIndexRemoval = topology.nodeSettings.indexStatusMs == 0
    settings.emulation = topology.emulation
    settings.authentication = topology.authentication
    settings.localUsers = topology.localUsers
    settings.archive = topology.archive(of: region.name, in: folder)
    settings.backsUp = topology.backsUp
    settings.buckets = topology.buckets(of: region, in: folder)
    settings.kinesis = topology.kinesis(of: region)
    if topology.audits {
      settings.audit = AuditSettings(
        folder: folder.auditPath(of: coordinator.name), encryption: topology.encryption ?? folder.nodesMasterKey)
    }
    return Process(
      name: coordinator.name, role: .coordinator, node: nil, listen: address(ports.listen), admin: settings.admin,
      dataDir: folder.folder(of: coordinator.name), settings: settings.yaml(), hosts: settings.allowedHosts)
  }

  static func ports(_ state: ClusterState, _ name: String) -> ClusterState.Ports {
    guard let ports = state.ports(of: name) else { fatalError("The process \(name) was planned without ports.") }
    return ports
  }

  static func address(_ port: Int, on host: DrillHost? = nil) -> String { "\(host?.address ?? "127.0.0.1"):\(port)" }

  package var processes: [Process] { regions.flatMap(\.processes) }

  package struct Partner: Equatable, Sendable {
    package var name: String
    package var port: Int

    package init(name: String, port: Int) {
      self.name = name
      self.port = port
    }
  }
}
