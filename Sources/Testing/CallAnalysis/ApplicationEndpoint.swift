internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import OS

/// The address that a drill gives to the user's command: an HTTP proxy on loopback that outlives every coordinator,
/// and sees every call.
public final class ApplicationEndpoint: Sendable {
  /// One for each instance.
  package let urls: [String]
  private let group: MultiThreadedEventLoopGroup
  private let listeners: [any Channel]
  private let proxy: NIOLoopBound<CallProxy>

  private init(_ group: MultiThreadedEventLoopGroup, _ listeners: [any Channel], _ proxy: NIOLoopBound<CallProxy>) {
    (self.group, self.listeners, self.proxy) = (group, listeners, proxy)
    urls = listeners.map { "http://127.0.0.1:\($0.localAddress?.port ?? 0)" }
  }

  public var url: String { urls[0] }

  /// Begins to listen.
  ///
  /// - Parameters:
  ///   - coordinators: a call goes to the region of its signature, or else to the region of the first coordinator.
  ///   - port: 0 takes a free one.
  ///   - instances: so many copies of the command get a port each. Several need `port` 0.
  ///   - observes: false passes calls on without a record.
  ///   - showsKeys: whether findings name partition keys.
  ///   - explainsTail: whether the report says where the slowest calls spent their time.
  ///   - isPrivate: refuses other users of this machine. The cluster would take their calls for this user's.
  ///   - gate: answers the calls instead of the coordinators.
  ///   - witness: sees the calls instead of the report.
  package static func start(
    over coordinators: [ProxiedCoordinator], port: Int = 0, instances: Int = 1, observes: Bool = true,
    showsKeys: Bool = false,
    explainsTail: Bool = false, isPrivate: Bool = false, gate: CallGate? = nil, witness: CallWitness? = nil
  ) async throws -> ApplicationEndpoint {
    // The second loop runs the detectors, so that no call waits for them.
    let group: MultiThreadedEventLoopGroup = MultiThreadedEventLoopGroup(numberOfThreads: observes ? 2 : 1)
    let loop: any EventLoop = group.next()
    let judging: any EventLoop = group.next()
    do {
      let proxy: NIOLoopBound<CallProxy> = try await loop.submit {
        let router: CallRouter = CallRouter(coordinators, loop)
        let recorder: CallRecorder = CallRecorder(router, judging: judging, showsKeys: showsKeys)
        if instances > 1 { recorder.instanceLog = InstanceLog() }
        let proxy = CallProxy(router, recorder, observes: observes)
        (proxy.gate, proxy.witness) = (gate, witness)
        proxy.asksForTimings = explainsTail
        proxy.isPrivate = isPrivate
        return NIOLoopBound(proxy, eventLoop: loop)
      }.get()
      var listeners: [any Channel] = []
      for instance in 1...instances { listeners.append(try await listen(proxy, loop, port: port, instance: instance)) }
      loop.execute { proxy.value.router.startProbes() }
      return ApplicationEndpoint(group, listeners, proxy)
    } catch {
      try? await group.shutdownGracefully()
      guard port != 0 else { throw error }
      throw CommandError("cannot listen on 127.0.0.1:\(port): \(error); stop what uses it, or choose another --port")
    }
  }

  private static func listen(_ proxy: NIOLoopBound<CallProxy>, _ loop: any EventLoop, port: Int, instance: Int)
    async throws
    -> any Channel
  {
    try await ServerBootstrap(group: loop)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.configureHTTPServerPipeline()
          try channel.pipeline.syncOperations.addHandler(ApplicationConnection(proxy.value, instance: instance))
        }
      }
      .bind(host: "127.0.0.1", port: port).get()
  }

  /// Sends the calls of its region to this coordinator whenever it is healthy, so that a fault in it meets the application.
  public func prefer(_ coordinator: String) {
    proxy.eventLoop.execute { self.proxy.value.router.prefer(coordinator) }
  }

  /// Passes the calls on without a record while `body` runs.
  package func unobserved<Value>(_ body: () async -> Value) async -> Value {
    await onLoop { $0.observes = false }
    let value = await body()
    await onLoop { $0.observes = true }
    return value
  }

  /// Calls so far that read or write items or streams.
  public var dataCalls: Int {
    get async { await onLoop { $0.recorder.tally.dataCalls } }
  }

  /// Calls of any kind so far.
  public var callCounts: (begun: Int, ended: Int) {
    get async { await onLoop { $0.counts } }
  }

  /// The newest sightings. Their times count from the start of the endpoint.
  public func recentSightings() async -> [CallSighting] {
    await onLoop { Array($0.recorder.sightings.all.suffix(ApplicationLimits.recentSightingsMax)) }
  }

  /// Tells the detectors where to ask for the drill's faults, whose times count from the origin.
  package func learnFaults(since origin: ContinuousClock.Instant, from source: @escaping @Sendable () -> [KnownFault]) {
    proxy.eventLoop.execute { self.proxy.value.recorder.learnFaults(since: origin, from: source) }
  }

  /// Ends a run of the command. The next run neither repeats nor continues its calls.
  ///
  /// - Parameters:
  ///   - wasCutShort: the command did not end by itself, so it may have been about to send more.
  ///   - succeeded: whether it exited with 0. Nil if its status does not tell whether its work was done.
  public func endRun(of instance: Int = 1, wasCutShort: Bool, succeeded: Bool? = nil) async {
    await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
      proxy.eventLoop.execute {
        self.proxy.value.recorder.endRun(of: instance, wasCutShort: wasCutShort, succeeded: succeeded) {
          continuation.resume()
        }
      }
    }
  }

  /// Ends a run and the calls that wait at the gate. Then it forgets all calls and tables, but keeps its connections.
  package func takeFindings(wasCutShort: Bool) async -> [ApplicationFinding] {
    await endRun(wasCutShort: wasCutShort)
    await endGatedCalls()
    await endRun(wasCutShort: true)
    return await onLoop { proxy in
      defer { proxy.recorder = proxy.recorder.successor(proxy.router) }
      return proxy.recorder.report(origin: .now).findings
    }
  }

  /// Closes every connection. Nothing may be called afterwards.
  ///
  /// - Parameter origin: the report's times count from here.
  public func stop(origin: ContinuousClock.Instant) async -> ApplicationReport {
    for listener in listeners { try? await listener.close() }
    await onLoop { $0.closeConnections() }
    await endGatedCalls()
    for instance in 1...urls.count { await endRun(of: instance, wasCutShort: true) }
    let report: ApplicationReport = await onLoop { proxy in
      proxy.router.pool.stop()
      return proxy.recorder.report(origin: origin)
    }
    try? await group.shutdownGracefully()
    return report
  }

  private func endGatedCalls() async {
    let gated = await onLoop { $0.tasks.running }.values
    for task in gated { task.cancel() }
    for task in gated { await task.value }
  }

  func onLoop<Value: Sendable>(_ body: @escaping @Sendable (CallProxy) -> Value) async -> Value {
    await withCheckedContinuation { (continuation: CheckedContinuation<Value, Never>) in
      proxy.eventLoop.execute { continuation.resume(returning: body(self.proxy.value)) }
    }
  }
}
