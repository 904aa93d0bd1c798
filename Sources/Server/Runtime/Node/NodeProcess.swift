import Catalog
import Environment
internal import HTTPServer
import Journal
import Logging
import Messages
import NIOCore
import NIOPosix
import Node
internal import OS
import ObjectStores
import Raft
internal import Serving
public import Settings
import Store
import System
import Telemetry
import Transport

/// One node as a process: its machine on one event loop, a listener for consensus and operations, an admin port.
public struct NodeProcess {
  private let settings: NodeSettings

  private let path: String?
  private let faults: String?

  /// - Parameters:
  ///   - path: the file of the settings. Its lists of nodes are read again while a region does not answer.
  ///   - faults: what `POST /faults` takes, in force before the first link; only with `enableFaults`.
  public init(settings: NodeSettings, path: String? = nil, faults: String? = nil) {
    var settings = settings
    settings.archive = settings.claimedArchive(settingsPath: path)
    self.path = path
    self.settings = settings
    self.faults = faults
  }

  /// How long a clean stop waits for its leaderships to move.
  private static let leavePatience = TimeAmount.seconds(1)

  /// Runs until SIGTERM, after which it hands over what it leads, or SIGINT; throws where the node cannot start or has to
  /// stop.
  public func run() throws {
    Memory.keepFreed()
    Signals.block(for: .service)
    _ = OpenFiles.raiseLimit()
    let logger = ProcessLog.logger(process: settings.name, format: settings.logFormat, level: settings.logLevel)
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let loop = group.next()
    let state = AdminState(loops: 1)
    let assembly = NodeAssembly(
      settings: settings, loop: loop, state: state, logger: logger,
      faults: try settings.enableFaults ? ProcessFaults(initial: faults) : nil)
    let hadData = Files.exists("\(settings.data)/journal")
    let host = try loop.submit { try NIOLoopBound(assembly.open(), eventLoop: loop) }.wait()
    if let path { try loop.submit { host.value.searches = assembly.searches(in: path) }.wait() }
    try loop.flatSubmit { assembly.listen(host.value) }.wait()
    let admin = try assembly.startAdmin(host)
    logger.info("node started", metadata: ["listen": "\(settings.listen)", "admin": "\(settings.admin)"])
    let heartbeat = settings.archive.flatMap { OwnerHeartbeat($0) }
    heartbeat?.start(region: settings.region, adopts: hadData) {
      logger.error("this cluster may not write to its archive", metadata: ["reason": "\($0)"])
    }
    let ending = ProcessEnd.wait()
    logger.info("node stops", metadata: ["reason": "\(ending.reason)"])
    if case .asked = ending { try? loop.flatSubmit { host.value.leave(patience: Self.leavePatience) }.wait() }
    let workers = try loop.submit { SendableWorkers(host.value.shutdown()) }.wait()
    try? assembly.closeListener().wait()
    try? admin.shutDown().wait()
    workers.threads?.shutdown()
    try? group.syncShutdownGracefully()
    if case .failed(let reason) = ending { throw ProcessFailure(reason) }
    heartbeat?.stop()
  }
}

extension NodeConfiguration {
  /// Only what decides how the data directory looks, without its cipher.
  init(layoutOf settings: NodeSettings) {
    self.init(
      cluster: settings.cluster, node: NodeID(settings.node), nodes: settings.peers.map { NodeID($0.node) },
      founders: settings.founders.map { NodeID($0) }, shards: settings.shards, replication: settings.replication,
      dataDirectory: settings.data, overlayBytesMax: settings.tuning.overlayBytesMax)
    members = settings.peers.map { Member(node: NodeID($0.node), name: $0.name, address: $0.address, zone: $0.zone) }
    journal.segmentBytes = settings.tuning.journalSegmentBytes
  }
}

private struct SendableWorkers: Sendable {
  let threads: WorkerThreads?

  init(_ threads: WorkerThreads?) { self.threads = threads }
}

/// Puts a node's parts together on its loop.
///
/// `@unchecked Sendable`: `listener`, the faults, `registry` and `transport` are touched on `loop`, and by the starting
/// thread while it waits for what it asked of the loop.
private final class NodeAssembly: @unchecked Sendable {
  private let settings: NodeSettings
  private let loop: any EventLoop
  private let state: AdminState
  private let logger: Logger
  private let clock: RealClock
  private var listener: Listener?
  private var faults: ProcessFaults?
  private var faultTable: FaultTable?

  init(settings: NodeSettings, loop: any EventLoop, state: AdminState, logger: Logger, faults: ProcessFaults?) {
    self.faults = faults
    clock = RealClock(offset: faults?.clockOffset)
    self.settings = settings
    self.loop = loop
    self.state = state
    self.logger = logger
  }

  /// Opens the data directory and makes the host. On the loop.
  func open() throws -> NodeHost {
    var registry = MetricRegistry()
    ProcessMetrics.register(in: &registry)
    DiskMetrics.register(settings.data, in: &registry)
    tls = try ProcessTLS(settings.tls, &registry, logger)
    tls?.watch(on: loop)
    transport = TransportOptions(logger: logger, metrics: TransportMetrics(&registry), tls: tls?.links)
    closeToOtherUsers(settings.data)
    let node = try Node(
      configuration: try configuration(), disk: faults.map { FaultyDisk($0.disk) } ?? RealDisk(),
      random: SeededRandom(seed: UInt64.random(in: .min ... .max)), now: clock.now,
      clock: { [clock] in clock.now })
    if let pauses = faults?.initial?.pauses(from: settings.region) { node.pauseReplication(pauses) }
    try NodeEncryption.show(settings, logger, in: &registry)
    let metrics = NodeMetrics(&registry)
    let shardSeries = ShardSeries(state)
    shardSeries.show(node.overview(now: clock.now), of: node)
    self.registry = registry
    let peers = Dictionary(uniqueKeysWithValues: settings.peers.map { ($0.name, NodeID($0.node)) })
    let regional = Dictionary(
      uniqueKeysWithValues: settings.regions.flatMap { region in
        region.nodes.map { ($0.name, RegionalNode(region: region.name, node: NodeID($0.node))) }
      })
    return NodeHost(
      node: node, loop: loop, peers: peers, regional: regional, clock: clock, logger: logger,
      counters: metrics.counters,
      showMetrics: { [clock] in
        let overview = node.overview(now: clock.now)
        metrics.show(overview)
        shardSeries.show(overview, of: node)
        metrics.clockOffset.set(node.clockOffsetMs)
        metrics.archive.show(node.archiveCounts, overview.archiveLags)
      },
      regionMetrics: RegionMetrics(region: settings.region, state), readiness: LoopReadiness(state),
      stop: { ProcessEnd.stop(because: $0.description) })
  }

  /// For the nodes of each other region, in the settings file. On the loop.
  func searches(in path: String) -> [MemberSearch] {
    settings.regions.map { (region: RegionNodes) -> MemberSearch in
      MemberSearch(region: region.name, loop: loop, logger: logger) { [settings] in
        let new: NodeSettings = try .load(
          path: path, insecureListen: settings.insecureListen, enableFaults: settings.enableFaults)
        return new.regions.first { $0.name == region.name && $0.cluster == region.cluster }?.nodes ?? []
      }
    }
  }

  /// Earlier releases made files that every user of the machine could read.
  private func closeToOtherUsers(_ directory: String) {
    let outcome = FileAccess.close(directory, proof: "journal")
    if outcome.closed > 0 {
      logger.notice(
        "other users of this machine had access to the data; their permissions were removed",
        metadata: ["data": "\(directory)", "files": "\(outcome.closed)"])
    }
    if let reason = outcome.stillOpen {
      logger.warning(
        "other users of this machine may read the data: make the node's user own the directory, or remove their access",
        metadata: ["data": "\(directory)", "reason": "\(reason)"])
    }
  }

  private var registry = MetricRegistry()
  private var transport: TransportOptions?
  private var tls: ProcessTLS?

  private func configuration() throws -> NodeConfiguration {
    let tuning = settings.tuning
    var configuration = NodeConfiguration(layoutOf: settings)
    configuration.regions = settings.regions.map { region in
      .init(name: region.name, nodes: region.nodes.map { NodeID($0.node) })
    }
    configuration.regionFeedBytesMax = UInt64(tuning.regionFeedBytesMax)
    configuration.replicaRemovalMs = UInt64(tuning.replicaRemovalMs)
    configuration.residencies = settings.residencies
    configuration.residencyHash = try settings.residencyHash()
    configuration.cipher = try NodeEncryption.cipher(settings, logger)
    configuration.archive = settings.archive.map { openArchive($0) }
    configuration.cacheBytesMax = tuning.cacheBytesMax
    configuration.journalBytesMax = tuning.journalBytesMax
    configuration.streams.retentionMs = UInt64(tuning.streamRetentionMs)
    configuration.streams.bytesMax = UInt64(tuning.streamBytesMax)
    configuration.scrubInterval = .milliseconds(UInt64(tuning.scrubIntervalMs))
    configuration.openFilesMax = OpenFiles.raiseLimit()
    configuration.balancesLeaders = tuning.balanceLeaders
    configuration.automaticSplits = settings.splits.map {
      SplitPolicy(
        bytes: $0.bytes, requestsPerSecond: UInt64($0.requestsPerSecond), duration: .seconds(UInt64($0.forSeconds)),
        shardsMax: $0.shardsMax)
    }
    if settings.repairAfterSeconds > 0 { configuration.repairAfter = .seconds(UInt64(settings.repairAfterSeconds)) }
    configuration.gathersLeaders = tuning.gatherLeaders
    configuration.sortedFiles.freeDiskBytes = { [data = settings.data] in DiskSpace(of: data)?.freeBytes }
    configuration.measureDisk = { [data = settings.data] in
      DiskSpace(of: data).map { FileSystemSpace(sizeBytes: $0.sizeBytes, freeBytes: $0.freeBytes) }
    }
    configuration.appendPause = .microseconds(UInt64(tuning.appendPauseUs))
    configuration.restDelay = .seconds(1)
    configuration.overloadGraceMax = .milliseconds(600)
    configuration.indexDelay = .milliseconds(UInt64(tuning.indexDelayMs))
    configuration.indexStatusTime = .milliseconds(UInt64(tuning.indexStatusMs))
    configuration.expiryDelayMs = UInt64(tuning.expiryDelayMs)
    configuration.hasFreshIndexes = tuning.freshIndexes
    configuration.fixesScanOrder = tuning.fixedScanOrder
    configuration.raft.heartbeatInterval = .milliseconds(UInt64(tuning.heartbeatMs))
    configuration.raft.electionTimeoutMin = .milliseconds(UInt64(tuning.electionMinMs))
    configuration.raft.electionTimeoutMax = .milliseconds(UInt64(tuning.electionMaxMs))
    return configuration
  }

  /// Binds the internal listener, then dials every other node. On the loop.
  func listen(_ host: NodeHost) -> EventLoopFuture<Void> {
    guard let transport, let address = HostPort(settings.listen) else {
      return loop.makeFailedFuture(ProcessFailure("'listen' is '\(settings.listen)', not host:port."))
    }
    LifetimeLock.hold(Handshake.ownStart)
    let local = Handshake(
      cluster: settings.cluster, process: settings.name, role: "node", incarnation: host.node.incarnation,
      formerIncarnations: host.node.formerIncarnations)
    faultTable = faults?.makeTable(on: loop)
    let listener = Listener(loop: loop, local: local, options: transport, faults: faultTable) { _, peer in
      host.admit(peer).map { .refuse(status: $0.status, reason: $0.reason) } ?? .accept(host)
    }
    self.listener = listener
    let bound = NIOLoopBound(host, eventLoop: loop)
    let key = settings.listen
    return listener.bind(host: address.host, port: address.port)
      .flatMapErrorThrowing { throw ProcessFailure.listening(on: key, key: "listen", $0) }
      .flatMapThrowing { [self] _ in
        guard let listener = self.listener else { fatalError("The listener went before its node began.") }
        bound.value.start(
          listener: listener, links: try links(local, transport, bound.value),
          regional: try regionalDialers(local, transport, bound.value),
          makeDialer: { [unowned self, unowned listener] transportClass, member in
            // By now this process may have an incarnation that it did not have at its start.
            HostPort(member.address).map {
              dialer(transportClass, to: member.name, $0, listener.local, transport, bound.value)
            }
          },
          makeRegionalDialer: { [unowned self] region, member in
            guard let region = settings.regions.first(where: { $0.name == region }) else { return nil }
            return HostPort(member.address).map {
              regionalDialer(to: member.name, $0, of: region, local, transport, bound.value)
            }
          })
      }
  }

  /// To the nodes of other regions, each of which is told the id of its own cluster: it would refuse another one.
  private func regionalDialers(
    _ local: Handshake, _ transport: TransportOptions, _ host: NodeHost
  ) throws -> [RegionalNode: Dialer] {
    var dialers: [RegionalNode: Dialer] = [:]
    for region in settings.regions {
      for node in region.nodes {
        let address = try ProcessFailure.address(node.address, key: "regions.\(node.name).address")
        dialers[RegionalNode(region: region.name, node: NodeID(node.node))] = regionalDialer(
          to: node.name, address, of: region, local, transport, host)
      }
    }
    return dialers
  }

  private func regionalDialer(
    to name: String, _ address: HostPort, of region: RegionNodes, _ local: Handshake, _ transport: TransportOptions,
    _ host: NodeHost
  ) -> Dialer {
    var local = local
    local.cluster = region.cluster
    return Dialer(
      loop: loop, host: address.host, port: address.port, transportClass: .operations, local: local,
      expectedProcess: name, options: transport, faults: faultTable,
      random: SeededRandom(seed: UInt64.random(in: .min ... .max)), delegate: host)
  }

  private func links(
    _ local: Handshake, _ transport: TransportOptions, _ host: NodeHost
  ) throws -> [TransportClass: [NodeID: Dialer]] {
    var links: [TransportClass: [NodeID: Dialer]] = [:]
    for peer in settings.peers where peer.node != settings.node {
      let address = try ProcessFailure.address(peer.address, key: "peers.\(peer.name).address")
      for transportClass in NodeHost.linkClasses {
        links[transportClass, default: [:]][NodeID(peer.node)] = dialer(
          transportClass, to: peer.name, address, local, transport, host)
      }
    }
    return links
  }

  private func dialer(
    _ transportClass: TransportClass, to name: String, _ address: HostPort, _ local: Handshake,
    _ transport: TransportOptions, _ host: NodeHost
  ) -> Dialer {
    Dialer(
      loop: loop, host: address.host, port: address.port, transportClass: transportClass, local: local,
      expectedProcess: name, options: transport, faults: faultTable,
      random: SeededRandom(seed: UInt64.random(in: .min ... .max)),
      admit: { [unowned host] in host.admit($0)?.reason }, delegate: host)
  }

  func closeListener() -> EventLoopFuture<Void> {
    loop.flatSubmit { [self] in listener?.close() ?? loop.makeSucceededVoidFuture() }
  }

  func startAdmin(_ host: NIOLoopBound<NodeHost>) throws -> AdminServer {
    let address = try ProcessFailure.address(settings.admin, key: "admin")
    let (loop, state, name, clock) = (loop, state, settings.name, clock)
    var routes = [
      AdminServer.Route(.get, "/status") { _, completion in
        loop.execute {
          let host = host.value
          completion(.json(StatusPage.status(host.node, name: name, now: clock.now, host.regionMetrics)))
        }
      },
      AdminServer.Route(.post, "/checksum") { _, completion in
        loop.execute { host.value.proposeChecksums { completion(.json(StatusPage.proposed($0))) } }
      },
    ]
    routes += MembersPage.routes(loop, host, settings)
    routes.append(LocationPage.route(loop, host))
    routes.append(ArchivePage.route(loop, host, clock: clock))
    routes.append(HotKeysPage.route(loop, host, clock: clock))
    routes += CompactionPage.routes(loop, host, clock: clock)
    if let faults {
      let region = settings.region
      routes.append(
        faults.route { orders in
          if let pauses = orders.pauses(from: region) { host.value.node.pauseReplication(pauses) }
        })
    }
    do {
      let server = try AdminServer.start(
        host: address.host, port: address.port,
        allowedHosts: settings.peers.filter { $0.name == name }.compactMap { HostPort($0.address)?.host },
        tls: tls?.admin, eventLoop: loop, clock: clock, registry: &registry,
        isReady: { state.isReady }, metrics: { state.metricsPage() }, routes: routes + [state.warningsRoute]
      ).wait()
      state.publish(registry)
      return server
    } catch {
      throw ProcessFailure.listening(on: settings.admin, key: "admin", error)
    }
  }
}
