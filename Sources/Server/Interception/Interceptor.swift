public import DataAPI
public import Environment
public import HTTPServer
public import Settings
internal import Synchronization

/// Errors on demand, capacity limits, contributor insights and separate access keys for one coordinator process.
public final class Interceptor: CallInterceptor {
  public let activity: InterceptorSwitch
  let settings: CoordinatorSettings
  let clock: any Clock
  let rules: SharedRules
  let history: SharedHistory
  let insights: SharedInsights
  let log: CallLog
  let directory: TableDirectory
  /// The reports of insights that are being made.
  let reports = Atomic(0)
  /// Nil if throttling is off.
  let capacity: SharedCapacity?
  /// Nil also in the only region.
  let replicated: ReplicatedWrites?
  /// The size of the requests that a delay holds. Their clients may be gone, so the server's bounds do not cover them.
  let delayedBytes: Atomic<Int> = Atomic(0)
  /// The missing tables that the log has named, by the names under which they would be stored.
  let hints = Mutex<Set<String>>([])
  private let peers: PeerLinks
  private let stops: ReplicationStops

  public init(settings: CoordinatorSettings, peers: [PeerCoordinator], clock: any Clock) {
    let links: PeerLinks = PeerLinks(peers, region: settings.region, tls: settings.tls)
    self.settings = settings
    self.clock = clock
    self.peers = links
    let emulation = settings.emulation
    activity = InterceptorSwitch(
      isAlwaysOn: emulation.throttles || emulation.separatesAccessKeys || emulation.imitatesLocal
        || emulation.slowCallShare > 0)
    rules = SharedRules(coordinator: settings.name, activity: activity, peers: links, clock: clock)
    stops = ReplicationStops(rules: rules, peers: links, settings: settings)
    insights = SharedInsights(peers: links, clock: clock)
    log = CallLog(isAlwaysOn: emulation.imitatesLocal, activity: activity, clock: clock)
    directory = TableDirectory(settings)
    history = SharedHistory(peers: links, clock: clock)
    capacity = settings.emulation.throttles ? SharedCapacity(peers: links, clock: clock) : nil
    replicated = emulation.throttles && settings.regions.count > 1 ? ReplicatedWrites(peers: links) : nil
  }

  public func take(_ call: InterceptedCall) { InterceptedRun(call, self).start() }

  /// Rules reach the shards through this host. Call it once, on the host's loop.
  public func reachShards(by host: CoordinatorHost) {
    if settings.enableFaults, settings.regions.count > 1 { stops.attach(host) }
  }

  /// For the admin port.
  public var routes: [AdminServer.Route] {
    let always = [log.route, directory.route, insights.route, capacity?.route, replicated?.route].compactMap { $0 }
    guard settings.enableFaults else { return always }
    let regions: [String] = settings.regions.isEmpty ? [settings.region] : settings.regions.map(\.name)
    let tableCheck = RuleTableCheck(directory: directory, settings: settings)
    let errors = ErrorRoutes(rules: rules, stops: stops, regions: regions, tableCheck: tableCheck)
    return always + errors.all + rules.routes + [history.route, stops.route]
  }

  /// Learns the rules of the other coordinators. Call it when the admin port listens, so that no new rule is missed.
  public func start() {
    if settings.enableFaults { Task { await rules.exchange() } }
  }

  public func shutDown() async { await peers.shutDown() }
}
