import Access
import Audit
internal import Backups
import Catalog
import Coordinator
import DataAPI
import Environment
import Glibc
internal import HTTPServer
import Interception
import Jobs
import Kinesis
import Logging
import Messages
import NIOCore
import NIOPosix
internal import OS
import ObjectStores
internal import Serving
public import Settings
import Synchronization
import System
import Telemetry
internal import Transfers
import Transport

/// One coordinator as a process: on each of its loops a machine of its own with links of its own to all nodes.
public struct CoordinatorProcess {
  private let settings: CoordinatorSettings
  private let path: String?
  private let faults: String?
  private let baselinePath: String?

  /// - Parameters:
  ///   - path: the file of the settings. Its lists of nodes are read again while a region does not answer.
  ///   - faults: what `POST /faults` takes, in force before the first link; only with `enableFaults`.
  ///   - baselinePath: declares the data disposable. The file keeps the state to which a reset returns.
  public init(settings: CoordinatorSettings, path: String? = nil, faults: String? = nil, baselinePath: String? = nil) {
    self.baselinePath = baselinePath
    self.path = path
    self.settings = settings
    self.faults = faults
  }

  /// Runs until SIGTERM or SIGINT; throws where the coordinator cannot start.
  public func run() throws {
    Memory.keepFreed()
    Signals.block(for: .service)
    let limits = Self.limits(openFilesMax: OpenFiles.raiseLimit())
    let logger = ProcessLog.logger(process: settings.name, format: settings.logFormat, level: settings.logLevel)
    // A second loop halves the batches, and pays only if it finds an idle core.
    let loops = settings.loops > 0 ? settings.loops : NIOCore.System.coreCount < 4 ? 1 : 2
    let group = MultiThreadedEventLoopGroup(numberOfThreads: loops)
    let adminGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let state = AdminState(loops: loops)
    var registry = MetricRegistry()
    ProcessMetrics.register(in: &registry)
    let tls: ProcessTLS? = try ProcessTLS(settings.tls, api: settings.apiCertificate, &registry, logger)
    tls?.watch(on: adminGroup.next())
    let transport = TransportOptions(logger: logger, metrics: TransportMetrics(&registry), tls: tls?.links)
    let nodes = try settings.nodes.map { node in
      (node, try ProcessFailure.address(node.address, key: "nodes.\(node.name).address"))
    }
    let faults = try settings.enableFaults ? ProcessFaults(initial: faults) : nil
    let peers: String = getenv(PeerCoordinator.variable).map { String(cString: $0) } ?? ""
    let lanes = CoordinatorLanes(
      settings: settings, path: path, nodes: nodes, transport: transport, state: state, faults: faults,
      peers: try PeerCoordinator.list(peers), resets: try resetService(logger))
    let regions = otherRegions(&registry, tls, logger)
    let audit: AuditTrail? = try AuditTrail(settings, clock: lanes.regionClock, registry: &registry, logger: logger)
    let spans: SpanExporter? = SpanExporter(settings, clock: lanes.clock, &registry, logger)
    spans?.start()
    lanes.showClockOffset(in: &registry)
    let edge = try startEdge(group, &registry, lanes, regions, limits, tls, audit, spans, logger)
    let admin = try startAdmin(adminGroup.next(), &registry, state, lanes, tls, audit)
    state.publish(registry)
    lanes.interceptor.start()
    logger.info(
      "coordinator started",
      metadata: [
        "listen": "\(settings.listen)", "admin": "\(settings.admin)", "connectionsMax": "\(limits.connectionsMax)",
      ])
    if settings.corsOrigins.contains(CoordinatorSettings.everyOrigin) {
      logger.warning("every web page may call the API: corsOrigins lists '*'")
    }
    let ending = ProcessEnd.wait()
    logger.info("coordinator stops", metadata: ["reason": "\(ending.reason)"])
    try? edge.shutDown().wait()
    if let regions { try? group.next().makeFutureWithTask { await regions.shutDown() }.wait() }
    try? group.next().makeFutureWithTask { await lanes.interceptor.shutDown() }.wait()
    if let spans { try? group.next().makeFutureWithTask { await spans.shutDown() }.wait() }
    audit?.stop()
    lanes.stop()
    try? admin.shutDown().wait()
    try? group.syncShutdownGracefully()
    try? adminGroup.syncShutdownGracefully()
  }

  /// Clients' connections leave a quarter of the files that the process may open for everything else.
  private static func limits(openFilesMax: Int) -> HTTPLimits {
    var limits = HTTPLimits()
    limits.connectionsMax = min(limits.connectionsMax, openFilesMax / 4 * 3)
    return limits
  }

  private func resetService(_ logger: Logger) throws -> ResetService? {
    guard let baselinePath else { return nil }
    // A reset does not tell other loops, and asks nobody for a key.
    guard settings.emulation.imitatesLocal, settings.loops == 1, !settings.authentication.isRequired else {
      throw ProcessFailure("--baseline is only for the coordinator of 'gantry local', without authentication.")
    }
    return try ResetService(path: baselinePath, logger: logger)
  }

  /// Nil where there is only one.
  private func otherRegions(_ registry: inout MetricRegistry, _ tls: ProcessTLS?, _ logger: Logger) -> OtherRegions? {
    guard settings.regions.count > 1 else { return nil }
    let first = settings.regions[0].name
    return OtherRegions(
      own: settings.region, regions: settings.regions.map { .init(name: $0.name, endpoints: $0.endpoints) },
      member: tls?.files, callTimeoutMs: settings.callTimeoutMs, registry: &registry
    ) { name in
      logger.notice(
        "a request is signed for a region outside the topology; the first region serves those",
        metadata: ["region": "\(name)", "first": "\(first)"])
    }
  }

  /// `gantry encryption convert` adds the key to the file of a running coordinator.
  private var archiveKeyInFile: @Sendable () -> MasterKeySource? {
    { [path] in path.flatMap { try? CoordinatorSettings.load(path: $0, insecureListen: true) }?.archive?.encryption }
  }

  private func startEdge(
    _ group: MultiThreadedEventLoopGroup, _ registry: inout MetricRegistry, _ lanes: CoordinatorLanes,
    _ regions: OtherRegions?, _ limits: HTTPLimits, _ tls: ProcessTLS?, _ audit: AuditTrail?, _ spans: SpanExporter?,
    _ logger: Logger
  ) throws -> EdgeServer {
    let address = try ProcessFailure.address(settings.listen, key: "listen")
    var configuration = EdgeConfiguration(
      host: address.host, port: address.port, region: settings.region, allowedHosts: settings.allowedHosts,
      corsOrigins: settings.corsOrigins, timeToLiveIntervalMs: UInt64(settings.timeToLiveIntervalMs), limits: limits)
    configuration.quorumRegions = settings.quorum?.regions ?? []
    configuration.tableChangeMs = UInt64(settings.emulation.tableChangeMs)
    configuration.names = ProcessNames(settings)
    if let resets = lanes.resets { configuration.reset = { await resets.reset() } }
    configuration.backsUp = settings.backsUp
    configuration.servesOtherUsers = settings.authentication.isRequired || !settings.localUsers.closes(address)
    configuration.imitatesLocal = settings.emulation.imitatesLocal
    configuration.awaitsNewIndexes = settings.emulation.imitatesLocal && settings.awaitsIndexRemoval
    configuration.ignoresRegions = settings.emulation.imitatesLocal && !settings.emulation.separatesAccessKeys
    let access: AccessControl? = try AccessControl(
      settings: settings, auditor: audit, registry: &registry, logger: logger)
    let place = settings.claimedArchive(settingsPath: path)
    let archive: (any ObjectStore)? = place.map { openArchive($0, laterKey: archiveKeyInFile) }
    var backups = BackupService(store: archive, policiesOfRecord: access?.policiesOfRecord)
    if settings.backsUp, regions != nil { backups.coversReplicasSinceMs = lanes.regionClock.wallTimeMs }
    backups.claimArchive = { try place.flatMap { ArchiveOwnership($0) }?.acquire() }
    let transfers: TransferService = TransferService(
      buckets: settings.buckets.map(Buckets.init), store: archive,
      exportPeriodMsMin: settings.emulation.exportPeriodMsMin)
    let control: ControlDispatcher = ControlDispatcher(
      backups: backups, transfers: transfers, hasKinesis: settings.kinesis != nil
    ) { table, warning in
      logger.warning("a resource policy needs a review", metadata: ["table": "\(table)", "warning": "\(warning)"])
    }
    let kinesis = KinesisJob(
      settings.kinesis, clock: lanes.clock, registry: &registry, logger: logger, faults: lanes.interceptor.rule)
    let kinds: [any JobKind] = transfers.jobKinds(logger: logger) + [kinesis]
    let restores = backups.jobKinds(beside: kinds) { [key = archiveKeyInFile] in
      place.map { openArchive($0, laterKey: key) }
    }
    let jobs: JobSite = JobSite(
      coordinator: settings.name, kinds: kinds + restores, clock: lanes.regionClock,
      tableChangeMs: configuration.tableChangeMs, registry: &registry, logger: logger)
    do {
      return try EdgeServer.start(
        configuration, group: group, clock: lanes.regionClock, registry: &registry,
        controlPlane: ProtectionCheck(settings, path: path, laterKey: archiveKeyInFile, next: control),
        regions: regions, interceptor: lanes.interceptor, tracer: spans, makeGate: access?.makeGate, tls: tls?.api,
        onFull: {
          logger.warning(
            "connections are refused: this coordinator has reached its connection limit",
            metadata: ["connectionsMax": "\(limits.connectionsMax)"])
        },
        warn: { logger.warning("\($0)") },
        makeHost: { lanes.make($0, $1, jobs) }
      ).wait()
    } catch {
      throw ProcessFailure.listening(on: settings.listen, key: "listen", error)
    }
  }

  private func startAdmin(
    _ loop: any EventLoop, _ registry: inout MetricRegistry, _ state: AdminState, _ lanes: CoordinatorLanes,
    _ tls: ProcessTLS?, _ audit: AuditTrail?
  ) throws -> AdminServer {
    let address = try ProcessFailure.address(settings.admin, key: "admin")
    do {
      return try AdminServer.start(
        host: address.host, port: address.port, trustsNetwork: !settings.authentication.isRequired, tls: tls?.admin,
        eventLoop: loop, clock: lanes.clock, registry: &registry,
        isReady: { state.isReady && audit?.isReady != false }, metrics: { state.metricsPage() },
        routes: lanes.routes + [state.warningsRoute, lanes.resets?.route].compactMap { $0 }
      ).wait()
    } catch {
      throw ProcessFailure.listening(on: settings.admin, key: "admin", error)
    }
  }
}

/// Makes each loop's machine and links, and stops them.
private final class CoordinatorLanes: Sendable {
  private let settings: CoordinatorSettings
  private let path: String?
  private let nodes: [(NodeAddress, HostPort)]
  private let transport: TransportOptions
  private let state: AdminState
  private let stops = Mutex<[@Sendable () -> Void]>([])
  private let faults: Mutex<ProcessFaults?>
  let clock: RealClock
  let regionClock: RegionClock
  let interceptor: Interceptor
  let resets: ResetService?
  private let incarnation = RealClock().wallTimeMs
  private let recentChanges = RecentChanges()

  init(
    settings: CoordinatorSettings, path: String?, nodes: [(NodeAddress, HostPort)], transport: TransportOptions,
    state: AdminState, faults: ProcessFaults?, peers: [PeerCoordinator], resets: ResetService?
  ) {
    self.resets = resets
    self.faults = Mutex(faults)
    clock = RealClock(offset: faults?.clockOffset)
    regionClock = RegionClock(clock)
    interceptor = Interceptor(settings: settings, peers: peers, clock: regionClock)
    self.settings = settings
    self.path = path
    self.nodes = nodes
    self.transport = transport
    self.state = state
  }

  /// On the loop, as ``EdgeServer`` asks.
  func make(_ loop: any EventLoop, _ number: Int, _ jobs: JobSite) -> CoordinatorHost {
    var configuration = CoordinatorConfiguration(
      nodes: nodes.map { NodeID($0.0.node) }, callTimeout: .milliseconds(UInt64(settings.callTimeoutMs)))
    configuration.name = settings.name
    configuration.awaitsIndexRemoval = settings.awaitsIndexRemoval
    let coordinator = Coordinator(
      configuration: configuration,
      random: SeededRandom(seed: UInt64.random(in: .min ... .max)), recentChanges: recentChanges)
    let (host, links) = start(coordinator, nodes, of: settings.cluster, regionClock, loop, number)
    let stopJobs: @Sendable () -> Void = jobs.attach(host, to: loop, number: number)
    stops.withLock { $0.append(stopJobs) }
    if number == 0 { stops.withLock { [stop = interceptor.followTables(of: host)] in $0.append(stop) } }
    if let path { searchNodes(in: path, coordinator, links, loop) }
    watch(host, links, loop, decidesReadiness: true)
    if number == 0 { interceptor.reachShards(by: host) }
    resets?.attach(host)
    if let quorum = makeQuorumHost(loop, number) { host.useQuorum(quorum, from: settings.region) }
    return host
  }

  /// Nil if this region can have no strong tables.
  private func makeQuorumHost(_ loop: any EventLoop, _ number: Int) -> CoordinatorHost? {
    guard let quorum = settings.quorum, let place = quorum.regions.firstIndex(of: settings.region) else { return nil }
    // An attempt takes two round trips between regions. A call ends early enough for its client to try another region.
    var configuration = CoordinatorConfiguration(
      nodes: quorum.nodes.map { NodeID($0.node) },
      callTimeout: .milliseconds(UInt64(min(settings.callTimeoutMs, 4_500))),
      lastSendMargin: .milliseconds(500), attemptTimeout: .milliseconds(700))
    configuration.name = settings.name
    configuration.placeInQuorum = place
    let coordinator = Coordinator(configuration: configuration, random: SeededRandom(seed: .random(in: .min ... .max)))
    let nodes = quorum.nodes.compactMap { node in HostPort(node.address).map { (node, $0) } }
    let (host, links) = start(coordinator, nodes, of: quorum.cluster, nil, loop, number)
    // A region that is cut off from the quorum stays ready.
    watch(host, links, loop, decidesReadiness: false)
    return host
  }

  private func start(
    _ coordinator: Coordinator, _ nodes: [(NodeAddress, HostPort)], of cluster: String, _ regionClock: RegionClock?,
    _ loop: any EventLoop, _ number: Int
  ) -> (CoordinatorHost, CoordinatorLinks) {
    let links = CoordinatorLinks(
      nodes: nodes.map { (NodeID($0.0.node), $0.0.name, $0.1) }, logger: transport.logger)
    let host = CoordinatorHost(
      coordinator: coordinator, eventLoop: loop, clock: clock, regionClock: regionClock, send: links.sender)
    links.host = host
    let local = Handshake(
      cluster: cluster, process: "\(settings.name).\(number)", role: "coordinator", incarnation: incarnation)
    let table = faults.withLock { $0?.makeTable(on: loop) }
    links.start { [transport] name, address in
      Dialer(
        loop: loop, host: address.host, port: address.port, transportClass: .operations, local: local,
        expectedProcess: name, options: transport, faults: table,
        random: SeededRandom(seed: UInt64.random(in: .min ... .max)), delegate: links)
    }
    host.start()
    return (host, links)
  }

  func showClockOffset(in registry: inout MetricRegistry) {
    registry.sampledGauge(ClockMetric.name, help: ClockMetric.help) { [clock, regionClock] in
      Double(clock.wallTimeMs) - Double(regionClock.wallTimeMs)
    }
  }

  /// Asked when every loop has its machine.
  var routes: [AdminServer.Route] { faults.withLock { $0.map { [$0.route()] } ?? [] } + interceptor.routes }

  private func searchNodes(
    in path: String, _ coordinator: Coordinator, _ links: CoordinatorLinks, _ loop: any EventLoop
  ) {
    let search: MemberSearch = MemberSearch(region: settings.region, loop: loop, logger: transport.logger) {
      [settings] in
      let new: CoordinatorSettings = try .load(
        path: path, insecureListen: settings.insecureListen, enableFaults: settings.enableFaults)
      return new.cluster == settings.cluster ? new.nodes : []
    }
    let look: NIOLoopBound<() -> Void> = NIOLoopBound({ links.search(search, for: coordinator) }, eventLoop: loop)
    let ticker: RepeatedTask = loop.scheduleRepeatedTask(initialDelay: .zero, delay: .seconds(1)) { _ in look.value() }
    stops.withLock { $0.append { ticker.cancel() } }
  }

  private func watch(_ host: CoordinatorHost, _ links: CoordinatorLinks, _ loop: any EventLoop, decidesReadiness: Bool)
  {
    let bound = NIOLoopBound((host, links), eventLoop: loop)
    let ticker: RepeatedTask = links.watch(host, on: loop, state, decidesReadiness: decidesReadiness)
    stops.withLock {
      $0.append {
        ticker.cancel()
        try? loop.submit {
          bound.value.0.stop()
          bound.value.1.stop()
        }.wait()
      }
    }
  }

  func stop() {
    for stop in stops.withLock({ $0 }) { stop() }
  }
}
