internal import Catalog
internal import Coordinator
package import Environment
internal import HTTPServer
internal import Items
public import NIOCore
internal import NIOPosix
internal import Synchronization
package import TLS
package import Telemetry

/// The DynamoDB API of a process: one listening socket, its connections spread over the loops, a coordinator host on
/// each loop.
public final class EdgeServer: Sendable {
  private let server: HTTPServer

  private init(_ server: HTTPServer) { self.server = server }

  /// What the socket is bound to, with the port that was picked.
  public var localAddress: SocketAddress? { server.localAddress }

  /// Binds and serves; fails where the address cannot be bound.
  ///
  /// - Parameters:
  ///   - group: all of its loops are used.
  ///   - registry: the API's metrics are declared in it before this returns.
  ///   - regions: where the topology has several.
  ///   - interceptor: gets the calls that this region serves, while it is active.
  ///   - tracer: nil if no traces are exported.
  ///   - makeGate: called once on each loop; nil if requests are neither authenticated nor audited.
  ///   - onFull: called once, when a connection is refused for the first time because too many are open.
  ///   - warn: called once for each distinct warning about requests.
  ///   - makeHost: called once on each loop, with the loop and its number; the host must be started by its maker.
  package static func start(
    _ configuration: EdgeConfiguration, group: any EventLoopGroup, clock: any Clock,
    registry: inout MetricRegistry, controlPlane: any ControlResponder, regions: OtherRegions? = nil,
    interceptor: (any CallInterceptor)? = nil, tracer: (any RequestTracer)? = nil,
    makeGate: (@Sendable (Service, any EventLoop, Int) -> any AccessGate)? = nil,
    tls: ServerTLS? = nil, onFull: @escaping @Sendable () -> Void = {},
    warn: @escaping @Sendable (String) -> Void = { _ in },
    makeHost: @escaping @Sendable (any EventLoop, Int) -> CoordinatorHost
  ) -> EventLoopFuture<EdgeServer> {
    let load = ServerLoad()
    let transitions = TableTransitions(durationMs: configuration.tableChangeMs)
    let warnings = Mutex<Set<String>>([])
    let bodyBytesMax = configuration.limits.bodyBytesMax
    let bodies: ServedBodies = ServedBodies(configuration.limits)
    let httpMetrics = HTTPMetrics(server: "api", load: load, in: &registry)
    let metrics = EdgeMetrics(in: &registry)
    var loops: [any EventLoop] = []
    for loop in group.makeIterator() { loops.append(loop) }
    let started = HTTPServer.start(
      host: configuration.host, port: configuration.port, group: group, loops: loops, limits: configuration.limits,
      load: load, tls: tls, listensOnBothLoopbacks: true, onFull: onFull
    ) { eventLoop, index in
      let loop = HTTPLoop(
        eventLoop: eventLoop, clock: clock, limits: configuration.limits,
        hosts: HostPolicy(allowedHosts: configuration.allowedHosts + [configuration.host]),
        cors: CORSPolicy(origins: configuration.corsOrigins), load: load, metrics: httpMetrics,
        seed: UInt64.random(in: .min ... .max))
      if !configuration.servesOtherUsers { loop.refuseOtherUser = accessDenied }
      let host = makeHost(eventLoop, index)
      host.measurePressure = { [limits = configuration.limits] in Pressure(load, limits) }
      let service = Service(
        target: host, controlPlane: controlPlane, clock: clock, region: configuration.region,
        otherRegions: regions?.otherNames ?? [],
        timer: { delayMs, work in eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(delayMs)) { work() } },
        timeToLiveIntervalMs: configuration.timeToLiveIntervalMs, metrics: metrics
      ) { work in
        // A task that comes again at once would keep the loop from its sockets; a timer does not.
        eventLoop.assumeIsolated().scheduleTask(in: Self.pause) { work() }
      }
      service.warnOnce = { text in if warnings.withLock({ $0.insert(text).inserted }) { warn(text) } }
      service.quorumRegions = configuration.quorumRegions
      service.enforcesQuotas = !configuration.imitatesLocal
      service.bodies = bodies
      service.transitions = transitions
      service.awaitsNewIndexes = configuration.awaitsNewIndexes
      service.backsUp = configuration.backsUp
      service.ignoresRegions = configuration.ignoresRegions
      let dispatcher = Dispatcher(
        service: service, bodyBytesMax: bodyBytesMax, regions: regions.map { ($0, eventLoop) },
        interception: interceptor.map { ($0, eventLoop) }, gate: makeGate?(service, eventLoop, index),
        tracer: tracer, names: configuration.names, imitatesLocal: configuration.imitatesLocal,
        requestID: { [unowned loop] in loop.requestID() })
      dispatcher.resetRoute = configuration.reset.map {
        ResetRoute(reset: $0, transitions: transitions, loop: eventLoop)
      }
      // The lane owns both, and both live as long as the server.
      return HTTPServer.Lane(loop: loop, responder: dispatcher)
    }
    return started.map { EdgeServer($0) }
  }

  /// The SDKs show its message, and do not try again.
  private static func accessDenied(_ reason: String) -> HTTPAnswer {
    var writer = JSONWriter()
    writer.beginObject()
    writer.member("__type", "com.amazon.coral.service#AccessDeniedException")
    writer.member("message", reason)
    writer.endObject()
    return HTTPAnswer(status: 400, json: writer.bytes)
  }

  private static let pause = TimeAmount.microseconds(100)

  /// Stops accepting, finishes what is under way within the bound of the limits, closes the connections.
  public func shutDown() -> EventLoopFuture<Void> { server.shutDown() }
}

extension Pressure {
  fileprivate init(_ load: ServerLoad, _ limits: HTTPLimits) {
    self.init()
    isCrowded = load.requestsInFlight > limits.crowdedRequestsMin
    hasUnreadAnswers = load.answerBytesWaiting > limits.answerBytesWaitingMax
  }
}
