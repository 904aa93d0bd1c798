import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import Synchronization

@testable import Client

/// An HTTP server on loopback that gives one answer to everything, unless a path has its own, and counts the requests.
final class StubServer: Sendable {
  private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  private let channel: any Channel
  private let state: State

  final class State: Sendable {
    let status: Mutex<HTTPResponseStatus>
    let body = Mutex("{}")
    let bodies = Mutex<[String: String]>([:])
    let requests = Atomic(0)
    let lastBody = Mutex("")

    init(_ status: HTTPResponseStatus) { self.status = Mutex(status) }
  }

  /// - Parameter tls: nil: plain HTTP.
  init(_ status: HTTPResponseStatus = .ok, tls: NIOSSLContext? = nil) throws {
    let state = State(status)
    self.state = state
    channel = try ServerBootstrap(group: group)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          if let tls { try channel.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: tls)) }
          try channel.pipeline.syncOperations.configureHTTPServerPipeline(withErrorHandling: true)
          try channel.pipeline.syncOperations.addHandler(Answer(state))
        }
      }
      .bind(host: "127.0.0.1", port: 0).wait()
  }

  var endpoint: Endpoint { Endpoint(host: "127.0.0.1", port: channel.localAddress!.port!) }

  var requests: Int { state.requests.load(ordering: .relaxed) }

  var lastBody: String { state.lastBody.withLock { $0 } }

  func answer(_ status: HTTPResponseStatus, _ body: String = "{}") {
    state.status.withLock { $0 = status }
    state.body.withLock { $0 = body }
  }

  func answer(_ body: String, at path: String) { state.bodies.withLock { $0[path] = body } }

  func stop() async { try? await group.shutdownGracefully() }

  private final class Answer: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let state: State
    private var path = ""
    private var received: [UInt8] = []

    init(_ state: State) { self.state = state }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let part = unwrapInboundIn(data)
      if case .head(let head) = part { path = head.uri }
      if case .body(let buffer) = part { received += buffer.readableBytesView }
      guard case .end = part else { return }
      state.lastBody.withLock { $0 = String(decoding: received, as: UTF8.self) }
      received = []
      state.requests.add(1, ordering: .relaxed)
      let body = state.bodies.withLock { $0[path] } ?? state.body.withLock { $0 }
      let head = HTTPResponseHead(
        version: .http1_1, status: state.status.withLock { $0 }, headers: ["Content-Length": "\(body.utf8.count)"])
      context.write(wrapOutboundOut(.head(head)), promise: nil)
      context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: body)))), promise: nil)
      context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }
  }
}
