internal import Environment
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix
package import TLS
internal import Telemetry

/// A listening socket whose connections are spread over several loops. On loopback it may have a second one, so that
/// clients find it whichever address `localhost` is to them.
package final class HTTPServer: Sendable {
  /// One loop's part. `@unchecked`: everything in it is touched on its loop only, which every method here goes to first.
  package final class Lane: @unchecked Sendable {
    let loop: HTTPLoop
    let responder: any HTTPResponder

    package init(loop: HTTPLoop, responder: any HTTPResponder) {
      self.loop = loop
      self.responder = responder
    }
  }

  private let listener: any Channel
  private let secondListener: (any Channel)?
  private let lanes: [Lane]
  private let loops: [any EventLoop]
  private let limits: HTTPLimits

  private init(
    listener: any Channel, secondListener: (any Channel)?, lanes: [Lane], loops: [any EventLoop], limits: HTTPLimits
  ) {
    self.listener = listener
    self.secondListener = secondListener
    self.lanes = lanes
    self.loops = loops
    self.limits = limits
  }

  package var localAddress: SocketAddress? { listener.localAddress }

  /// - Parameters:
  ///   - group: its loops are those of `loops`.
  ///   - listensOnBothLoopbacks: where `host` is `127.0.0.1` or `::1`, also on the other one, if that can be.
  ///   - onFull: called once, when a connection is refused for the first time.
  ///   - makeLane: called on the loop.
  package static func start(
    host: String, port: Int, group: any EventLoopGroup, loops: [any EventLoop], limits: HTTPLimits, load: ServerLoad,
    tls: ServerTLS? = nil, listensOnBothLoopbacks: Bool = false, onFull: @escaping @Sendable () -> Void = {},
    makeLane: @escaping @Sendable (any EventLoop, Int) -> Lane
  ) -> EventLoopFuture<HTTPServer> {
    let made = loops.enumerated().map { index, loop in
      loop.submit {
        let lane = makeLane(loop, index)
        lane.loop.startSweeping()
        return lane
      }
    }
    let surplus = SurplusConnection.Count(limits, onFirst: onFull)
    return EventLoopFuture.whenAllSucceed(made, on: loops[0]).flatMap { lanes in
      let bind: @Sendable (String, Int) -> EventLoopFuture<any Channel> = { host, port in
        bootstrap(group, loops: loops, lanes: lanes, limits: limits, load: load, surplus: surplus, tls: tls)
          .bind(host: host, port: port)
      }
      return bind(host, port)
        .flatMap { listener in
          let second = listensOnBothLoopbacks ? bindOtherLoopback(listener, bind) : nil
          return (second ?? listener.eventLoop.makeSucceededFuture(nil)).map { second in
            HTTPServer(listener: listener, secondListener: second, lanes: lanes, loops: loops, limits: limits)
          }
        }
        .flatMapError { error in
          for (loop, lane) in zip(loops, lanes) { loop.execute { lane.loop.stopSweeping() } }
          return loops[0].makeFailedFuture(error)
        }
    }
  }

  /// A machine may have only one of the two, and another program may have the port there.
  private static func bindOtherLoopback(
    _ listener: any Channel, _ bind: (String, Int) -> EventLoopFuture<any Channel>
  ) -> EventLoopFuture<(any Channel)?>? {
    let others = ["127.0.0.1": "::1", "::1": "127.0.0.1"]
    guard let address = listener.localAddress, let port = address.port,
      let other = address.ipAddress.flatMap({ others[$0] })
    else { return nil }
    return bind(other, port).map { .some($0) }.flatMapErrorThrowing { _ in nil }
  }

  private static func bootstrap(
    _ group: any EventLoopGroup, loops: [any EventLoop], lanes: [Lane], limits: HTTPLimits, load: ServerLoad,
    surplus: SurplusConnection.Count, tls: ServerTLS?
  ) -> ServerBootstrap {
    ServerBootstrap(group: group)
      .serverChannelOption(.backlog, value: 1_024)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          guard let index = loops.firstIndex(where: { $0 === channel.eventLoop }) else {
            fatalError("A connection was given to a loop of another server.")
          }
          try tls?.install(on: channel)
          guard load.openConnections < limits.connectionsMax else {
            lanes[index].loop.metrics.surplusConnections.add()
            return try SurplusConnection.take(channel, surplus, limits)
          }
          try configure(channel, lanes[index], limits, hasTLS: tls != nil)
        }
      }
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelOption(.maxMessagesPerRead, value: 4)
      .childChannelOption(
        .writeBufferWaterMark, value: ChannelOptions.Types.WriteBufferWaterMark(low: 256 << 10, high: 1 << 20))
  }

  /// The handlers of one connection.
  static func configure(_ channel: any Channel, _ lane: Lane, _ limits: HTTPLimits, hasTLS: Bool) throws {
    var bounds = NIOHTTPDecoderLimitConfiguration()
    bounds.maxHeaderFieldSize = limits.headerBlockBytesMax
    bounds.maxHeaderListSize = limits.headerBlockBytesMax
    bounds.maxHeaderFieldCount = limits.headerFieldsMax
    let pipeline = channel.pipeline.syncOperations
    let socket: NIOBSDSocket.Handle? =
      hasTLS ? nil : try pipeline.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) { $0 }
    let connection = HTTPConnection(loop: lane.loop, responder: lane.responder, output: AnswerOutput(socket: socket))
    let decoder = HTTPRequestDecoder(leftOverBytesStrategy: .dropBytes, limitConfiguration: bounds)
    let received = RequestReader(connection, limits)
    let decoding = ByteToMessageHandler(decoder)
    let detector = ProtocolDetector(connection, others: [received, decoding, connection]) {
      HTTP2Connection(loop: lane.loop, responder: lane.responder)
    }
    try pipeline.addHandler(detector)
    try pipeline.addHandler(received)
    try pipeline.addHandler(decoding)
    try pipeline.addHandler(connection)
  }

  /// Stops accepting, lets every connection answer what it has under way, and closes what is left after
  /// `shutdownTimeoutMs`. Succeeds when all connections are gone.
  package func shutDown() -> EventLoopFuture<Void> {
    let closed = zip(loops, lanes).map { loop, lane in Self.drain(lane, on: loop, limits.shutdownTimeoutMs) }
    let stopped = [listener, secondListener].compactMap { $0 }.map { listener in
      listener.close().flatMapError { _ in listener.eventLoop.makeSucceededVoidFuture() }
    }
    return EventLoopFuture.andAllSucceed(stopped + closed, on: loops[0])
  }

  private static func drain(_ lane: Lane, on eventLoop: any EventLoop, _ timeoutMs: UInt64) -> EventLoopFuture<Void> {
    let done = eventLoop.makePromise(of: Void.self)
    eventLoop.execute {
      lane.loop.beginShutdown()
      poll(lane, on: eventLoop, deadline: .now() + .milliseconds(Int64(timeoutMs)), done)
    }
    return done.futureResult
  }

  private static func poll(
    _ lane: Lane, on eventLoop: any EventLoop, deadline: NIODeadline, _ done: EventLoopPromise<Void>
  ) {
    if lane.loop.isEmpty {
      lane.loop.stopSweeping()
      return done.succeed()
    }
    if NIODeadline.now() >= deadline { lane.loop.closeAll() }
    eventLoop.scheduleTask(in: .milliseconds(10)) { poll(lane, on: eventLoop, deadline: deadline, done) }
  }
}
