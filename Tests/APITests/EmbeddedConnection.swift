import NIOCore
import NIOEmbedded
import Telemetry

@testable import HTTPServer

/// One client connection without a socket, and the process's counts of what is under way.
final class EmbeddedConnection {
  let channel = EmbeddedChannel()
  let responder = EchoResponder()
  let load = ServerLoad()
  let clock = ManualClock()
  let loop: HTTPLoop

  /// - Parameter other: answers in place of `responder`.
  init(_ limits: HTTPLimits = HTTPLimits(), isShuttingDown: Bool = false, other: (any HTTPResponder)? = nil) throws {
    var registry = MetricRegistry()
    loop = HTTPLoop(
      eventLoop: channel.eventLoop, clock: clock, limits: limits, hosts: HostPolicy(), cors: CORSPolicy(),
      load: load, metrics: HTTPMetrics(server: "test", load: load, in: &registry), seed: 7)
    if isShuttingDown { loop.beginShutdown() }
    try HTTPServer.configure(channel, HTTPServer.Lane(loop: loop, responder: other ?? responder), limits, hasTLS: false)
    channel.pipeline.fireChannelActive()
  }

  /// What the server sends after these bytes.
  func exchange(_ bytes: [UInt8]) throws -> [UInt8] {
    try channel.writeInbound(ByteBuffer(bytes: bytes))
    return try output()
  }

  func output() throws -> [UInt8] {
    channel.embeddedEventLoop.run()
    var output: [UInt8] = []
    while let bytes = try channel.readOutbound(as: ByteBuffer.self) { output += bytes.readableBytesView }
    return output
  }

  /// Ends it; true where nothing of it is counted any more.
  func end() throws -> Bool {
    _ = try channel.finish(acceptAlreadyClosed: true)
    return loop.isEmpty && load.openConnections == 0 && load.requestsInFlight == 0 && load.bodyBytesInFlight == 0
  }
}
