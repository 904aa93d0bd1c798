internal import Client
internal import Items
public import OS
internal import ServiceKit
internal import Supervisor
public import Topology

/// Asks every process of a cluster for its status; needs neither a supervisor nor a quorum, and writes nothing.
public struct StatusReader: Sendable {
  static let askTimeoutMs = 2_000
  public static let checksumTimeoutMs = 60_000
  static let lastLines = 5
  private static let checksumRetriesMax: Int = 2
  private static let checksumPauseMs: Int = 500

  /// Nil where only admin ports are known.
  public let folder: DataFolder?
  private let ports: AdminPorts?

  public init(_ folder: DataFolder) { (self.folder, ports) = (folder, nil) }

  public init(_ ports: AdminPorts) { (folder, self.ports) = (nil, ports) }

  func description() throws(CommandError) -> ClusterDescription {
    if let ports { return ports.description }
    guard let folder else { fatalError("A status reader has a folder or admin ports.") }
    let description: ClusterDescription = try ClusterDescription.ofRunning(folder)
    try description.processes.first?.checkOperatorFiles()
    return description
  }

  /// Only its answers tell of a process on another host.
  private func state(of process: DescribedProcess) -> ProcessState { folder.map { process.state(in: $0) } ?? .up }

  /// - Parameter checksums: proposes a checksum entry in every shard and waits, within a bound, for all living replicas
  ///   to show their sum at it.
  /// - Parameter timeoutMs: that bound.
  public func read(
    checksums: Bool, timeoutMs: Int = checksumTimeoutMs
  ) async throws(CommandError) -> ClusterStatus {
    let description = try description()
    return try await HTTPClient.during { (http) async throws(CommandError) in
      guard checksums else { return try await status(description, http) }
      let deadline: ContinuousClock.Instant = .now + .milliseconds(timeoutMs)
      var status: ClusterStatus = try await readWithChecksums(description, deadline, http)
      // A shard that is between two leaders, or splits, proposes no sum.
      for _ in 0..<Self.checksumRetriesMax where status.agreement == .incomplete && .now < deadline {
        try? await TaskTimer.sleep(for: .milliseconds(Self.checksumPauseMs))
        status = try await readWithChecksums(description, deadline, http)
      }
      return status
    }
  }

  func status(_ asked: ClusterDescription, _ http: HTTPClient) async throws(CommandError) -> ClusterStatus {
    let roles = if let folder { await FailoverRoles.read(asked, folder, http) } else { FailoverRoles() }
    async let readiness = readiness(asked.processes, roles, http)
    async let toldVersions = self.versions(of: asked.processes, http)
    async let toldHealth = self.health(of: asked.processes.filter(\.role.isClient), http)
    async let members = members(asked.processes.filter { $0.role == .node }, http)
    async let mirrorLags: [String: Int] = lags(ofSinks: asked.processes.filter { $0.role == .sink }, http)
    let withTLS = asked.processes.filter { $0.role.hasLinks && ($0.certificates != nil || $0.givenFiles != nil) }
    async let metrics = metricPages(of: withTLS, http)
    let reports = await reports(asked.processes.filter { $0.role == .node }, http)
    let (ready, views, versions) = await (readiness, members, toldVersions)
    let health = await toldHealth
    let description: ClusterDescription = try ports?.description(by: reports, views) ?? asked
    let processes = description.clusters.flatMap { region in
      region.processes.map { process in
        let state = state(of: process)
        let log: String? = state == .down ? folder?.logPath(of: process.name) : nil
        let lines: [String] = log.map { ChildLog.lastLines($0, count: Self.lastLines) } ?? []
        let unasked: String? = ports != nil && process.admin.isEmpty ? "its admin port was not named with --node" : nil
        let isFull =
          reports.contains { $0.name == process.name && $0.isDiskFull }
          || description.faults.disks.contains { $0.name == process.name && $0.isFull }
        return ClusterStatus.Process(
          described: process, region: region.name, state: state,
          isReady: health[process.name]?.isReady ?? ready[process.name]?.isReady, lastLines: lines,
          disk: process.dataDir.isEmpty ? nil : DiskUse(of: process.dataDir, isFull: isFull),
          silence: ready[process.name]?.silence ?? unasked, version: versions[process.name],
          postgresRole: roles.roles[process.name], health: health[process.name])
      }
    }
    var status = ClusterStatus(
      cluster: description.cluster, regions: regions(description, reports, views),
      processes: processes, supervisor: folder == nil ? nil : description.supervisorState,
      faults: description.faults)
    (status.reports, status.page) = (reports, description.servedPage)
    status.serviceWarnings = health.flatMap { name, report in report.warnings.map { "\(name) \($0)" } }.sorted()
    let withoutHealth = processes.filter { $0.health == nil && $0.isReady != nil }.map(\.described)
    let earlierServices = withoutHealth.filter { if case .service = $0.role { true } else { false } }
    status.serviceWarnings += await warnings(of: earlierServices, http)
    status.detours = await warnings(of: withoutHealth.filter(\.role.hasLinks), http)
    status.serviceWarnings += reports.compactMap(\.impairmentWarning)
    if let folder { status.folderHealth = HealthReport(FolderHealth.findings(folder, description)) }
    status.outOfSpace = reports.filter(\.isDiskFull).map(\.name)
    status.primaries = processes.filter(isPrimary).map(\.described.name)
    status.failoverProblems = roles.problems
    status.replication = Self.replication(description, reports)
    status.isTrial = folder?.isTrial == true
    status.isLikeAmazon = folder?.runsLikeAmazon == true
    status.mirrorLags = await mirrorLags
    var backups = description.regions.flatMap { BackupAge.all(in: $0.name, Self.reports(of: $0, among: reports)) }
    if let folder, folder.isPassing || ItemReader.standsInForLocal(folder) {
      for place in backups.indices { backups[place].isWanted = false }
    }
    status.serviceWarnings += folder?.warnings(ofBackedUp: backups.filter { !$0.isMissing }.map(\.table)) ?? []
    if let folder, backups.contains(where: { !$0.isMissing }) {
      status.serviceWarnings += folder.coverageWarnings(description)
    }
    status.serviceWarnings += folder?.pretences(of: backups, in: description) ?? []
    status.backups = Severity.allCases.flatMap { severity in backups.filter { $0.severity == severity } }
    status.postgresBackup = folder.flatMap { PostgresBackupAge($0) }
    status.certificates = CertificateExpiry.all(of: asked.processes, metrics: await metrics)
    return status
  }

  private func isPrimary(_ process: ClusterStatus.Process) -> Bool {
    guard let folder, process.described.role == .postgres, process.state == .up else { return false }
    return !PostgresServer(folder, process.described.name).isStandby
  }

  private static func replication(_ description: ClusterDescription, _ reports: [NodeReport]) -> [ReplicationLag] {
    let lags = description.clusters.flatMap { region in
      Self.reports(of: region, among: reports).flatMap { $0.lags(from: region.name) }
    }
    return ReplicationLag.merged(lags, pauses: description.faults.pauses)
  }

  private static func reports(of region: ClusterDescription.Region, among all: [NodeReport]) -> [NodeReport] {
    NodeReport.sharingTableNames(all.filter { report in region.nodes.contains { $0.name == report.name } })
  }

  private func regions(
    _ description: ClusterDescription, _ reports: [NodeReport], _ members: [String: MembersView]
  ) -> [ClusterStatus.Region] {
    let state = folder.flatMap { try? ClusterState.load($0) }
    let shape: ClusterShape? = state.flatMap { ClusterShape($0.shape) }
    return description.clusters.map { region in
      var planned = shape?.regions.first { $0.name == region.name }
      if let shards = state?.members(of: region.name)?.shards { planned?.shards = shards }
      if let replication = state?.members(of: region.name)?.replication { planned?.replication = replication }
      let told: JSONValue? = reports.first { report in region.nodes.contains { $0.name == report.name } }?.json
      let view = region.processes.compactMap { members[$0.name] }.filter { $0.version > 0 }.max {
        $0.version < $1.version
      }
      let copies: Int = view?.replication ?? planned?.replication ?? told?["copies"]?.integer ?? 0
      let shards = planned?.shards ?? told?["shards"]?.integer
      var status = Self.status(of: region, shards: shards, copies: copies, view, reports)
      status.members = view
      status.copies = copies
      status.emptied = Self.emptied(region.nodes, status, members)
      return status
    }
  }

  /// A node that was added later learns its replicas from the leader of the metadata group, so after a loss it reports none.
  /// A member may also have none by right. Then it knows the members, and no group lacks a copy.
  private static func emptied(
    _ nodes: [DescribedProcess], _ region: ClusterStatus.Region, _ views: [String: MembersView]
  ) -> [String] {
    let lacksCopies: Bool =
      region.answering.count == nodes.count && region.groups.contains { $0.replicas.count < region.copies(of: $0) }
    let holders: Set<String> = Set(region.groups.flatMap(\.replicas).map(\.node))
    let listed: [Int] = region.members?.members.map(\.node) ?? []
    return nodes.filter { (node: DescribedProcess) -> Bool in
      guard listed.contains(node.node ?? 0), region.answering.contains(node.name), !holders.contains(node.name)
      else { return false }
      return lacksCopies || views[node.name]?.version == 0
    }.map(\.name)
  }

  private static func status(
    of region: ClusterDescription.Region, shards: Int?, copies: Int, _ view: MembersView?, _ reports: [NodeReport]
  ) -> ClusterStatus.Region {
    let nodes = region.processes.filter { $0.role == .node }.map(\.name)
    let reports: [NodeReport] = Self.reports(of: region, among: reports)
    let silent = nodes.filter { node in !reports.contains { $0.name == node } }
    let fewest = view?.groups.map(\.nodes.count).min() ?? copies
    let groups: [ClusterStatus.Shard] = ClusterStatus.Shard.merged(
      reports, silent: silent, everyNodeHasAll: fewest == nodes.count, shards: shards, view: view)
    return ClusterStatus.Region(
      name: region.name, endpoint: region.endpoint, groups: groups, answering: reports.map(\.name))
  }

  /// Either an answer, or why there is none.
  private typealias ReadyAnswer = (isReady: Bool?, silence: String?)

  private func readiness(_ processes: [DescribedProcess], _ roles: FailoverRoles, _ http: HTTPClient) async -> [String:
    ReadyAnswer]
  {
    var ready = await answers(processes) { endpoint -> ReadyAnswer? in
      do {
        return (try await http.get("/readyz", from: endpoint, timeoutMs: Self.askTimeoutMs).status == 200, nil)
      } catch {
        return (nil, "\(error)")
      }
    }
    guard let folder else { return ready }
    for name in await roles.serving(among: processes, folder, http) { ready[name] = (true, nil) }
    for process in processes where process.role == .postgres {
      ready[process.name] = (PostgresServer(folder, process.name).isReady(process.identity), nil)
    }
    return ready
  }

  private func versions(of processes: [DescribedProcess], _ http: HTTPClient) async -> [String: String] {
    await answers(processes) { endpoint in
      let response = try? await http.get("/version", from: endpoint, timeoutMs: Self.askTimeoutMs)
      guard let response, response.status == 200 else { return nil }
      return String(decoding: response.body.prefix { $0 > UInt8(ascii: " ") }, as: UTF8.self)
    }
  }

  func health(of processes: [DescribedProcess], _ http: HTTPClient) async -> [String: HealthReport] {
    await answers(processes) { endpoint in
      // The process itself waits for its probes.
      let response = try? await http.get("/health", from: endpoint, timeoutMs: 2 * Self.askTimeoutMs)
      let report = response.flatMap { try? JSONCoding.decode(HealthReport.self, from: $0.body) }
      guard let folder else { return report }
      return report?.addressed(to: folder)
    }
  }

  /// For services of a release without `/health`, and for nodes and coordinators, which warn only of detours.
  private func warnings(of processes: [DescribedProcess], _ http: HTTPClient) async -> [String] {
    let pages = await answers(processes) { try? await http.get("/warnings", from: $0, timeoutMs: Self.askTimeoutMs) }
    return pages.filter { $0.value.status == 200 }.flatMap { name, page in
      String(decoding: page.body, as: UTF8.self).split(separator: "\n").map { "\(name) \($0)" }
    }.sorted()
  }

  private func members(_ nodes: [DescribedProcess], _ http: HTTPClient) async -> [String: MembersView] {
    await answers(nodes) { endpoint in
      let response = try? await http.get("/members", from: endpoint, timeoutMs: Self.askTimeoutMs)
      return response.flatMap { $0.status == 200 ? try? JSONCoding.decode(MembersView.self, from: $0.body) : nil }
    }
  }

  private func reports(_ nodes: [DescribedProcess], _ http: HTTPClient) async -> [NodeReport] {
    let found: [String: NodeReport] = await answers(nodes) { endpoint in
      let response = try? await http.get("/status", from: endpoint, timeoutMs: Self.askTimeoutMs)
      return response.flatMap { $0.status == 200 ? NodeReport($0.body) : nil }
    }
    var reports: [NodeReport] = []
    for (name, var report) in found {
      report.askedAs = name
      reports.append(report)
    }
    return reports.sorted { $0.name < $1.name }
  }

  func metricPages(of processes: [DescribedProcess], _ http: HTTPClient) async -> [String: [UInt8]] {
    await answers(processes) { endpoint in
      let response: HTTPResponse? = try? await http.get("/metrics", from: endpoint, timeoutMs: Self.askTimeoutMs)
      return response?.status == 200 ? response?.body : nil
    }
  }

  /// Asks all at once, but for those that are paused; who does not answer is missing from the result.
  func answers<Answer: Sendable>(
    _ processes: [DescribedProcess], _ ask: @escaping @Sendable (Endpoint) async -> Answer?
  ) async -> [String: Answer] {
    await withTaskGroup(of: (String, Answer?).self) { group in
      for process in processes where state(of: process) == .up {
        guard let endpoint = process.adminEndpoint else { continue }
        group.addTask { (process.name, await ask(endpoint)) }
      }
      var found: [String: Answer] = [:]
      for await (name, answer) in group { found[name] = answer }
      return found
    }
  }

  // MARK: Checksums

  private func readWithChecksums(
    _ description: ClusterDescription, _ deadline: ContinuousClock.Instant, _ http: HTTPClient
  ) async throws(CommandError) -> ClusterStatus {
    let nodes = description.processes.filter { $0.role == .node }
    let proposals = await answers(nodes) { endpoint -> [Int: UInt64]? in
      let response = try? await http.post("/checksum", to: endpoint, timeoutMs: 15_000)
      return response.flatMap { $0.status == 200 ? Self.proposed($0.body) : nil }
    }
    let indexes = Self.newest(proposals, description)
    while true {
      var status = try await status(description, http)
      // Nil: no verdict will come, because no leader has proposed a sum, or a replica has skipped it.
      let verdicts: [ClusterStatus.Agreement?] = status.regions.flatMap { region in
        region.shards.map { shard in
          indexes[region.name]?[shard.id].flatMap { shard.hasSkippedSum(at: $0) ? nil : shard.agreement(at: $0) }
        }
      }
      status.agreement = Self.overall(verdicts.map { $0 ?? .incomplete })
      let isPending: Bool = status.agreement == .incomplete && verdicts.contains(.incomplete)
      if !isPending || ContinuousClock.now > deadline { return status }
      try? await TaskTimer.sleep(for: .milliseconds(50))
    }
  }

  /// By region and shard, the highest index that one of its nodes has proposed.
  private static func newest(
    _ proposals: [String: [Int: UInt64]], _ description: ClusterDescription
  ) -> [String: [Int: UInt64]] {
    var indexes: [String: [Int: UInt64]] = [:]
    for region in description.clusters {
      for process in region.processes {
        for (id, index) in proposals[process.name] ?? [:] {
          indexes[region.name, default: [:]][id] = max(indexes[region.name]?[id] ?? 0, index)
        }
      }
    }
    return indexes
  }

  /// One unequal shard is a finding, whatever the others say.
  static func overall(_ verdicts: [ClusterStatus.Agreement]) -> ClusterStatus.Agreement {
    if verdicts.contains(.unequal) { return .unequal }
    return verdicts.isEmpty || verdicts.contains(.incomplete) ? .incomplete : .equal
  }

  static func proposed(_ body: [UInt8]) -> [Int: UInt64]? {
    guard let entries = (try? JSONValue(parsing: body))?["proposed"]?.elements else { return nil }
    var indexes: [Int: UInt64] = [:]
    for entry in entries {
      guard let id = entry["id"]?.integer, let index = entry["index"]?.integer else { return nil }
      indexes[id] = UInt64(clamping: index)
    }
    return indexes
  }
}

extension ClusterDescription {
  /// Process ids of an earlier boot mean nothing.
  package var supervisorState: ProcessState {
    guard bootID == ProcessIdentity.bootID, supervisor.isAlive else { return .down }
    return supervisor.isPaused ? .paused : .up
  }
}
