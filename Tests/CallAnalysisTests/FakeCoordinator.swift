import Client
import NIOCore
import NIOHTTP1
import NIOPosix
import Synchronization

@testable import CallAnalysis

/// A server that counts the puts it gets.
final class FakeCoordinator: Sendable {
  enum Manner: Sendable { case answers, breaks, isPaused, isDead }

  let puts: Atomic<Int> = Atomic(0)
  private let manner: Manner

  private init(_ manner: Manner) { self.manner = manner }

  /// Runs `body` against an endpoint over the coordinators c1, c2…, and returns the report and the puts of each.
  static func run(
    _ manners: [Manner], _ body: (ApplicationEndpoint, () async -> HTTPResponse?) async -> Void
  ) async throws -> (report: ApplicationReport, puts: [Int]) {
    let fakes: [FakeCoordinator] = manners.map(FakeCoordinator.init)
    var listeners: [any Channel] = []
    for fake in fakes { listeners.append(try await fake.listen()) }
    let endpoint: ApplicationEndpoint = try await .start(
      over: listeners.enumerated().map { place, listener in
        ProxiedCoordinator(
          name: "c\(place + 1)", region: "here",
          endpoint: Endpoint(host: "127.0.0.1", port: listener.localAddress!.port!))
      })
    for (manner, listener) in zip(manners, listeners) where manner == .isDead { try await listener.close() }
    let http: HTTPClient = HTTPClient()
    let put: HTTPRequest = HTTPRequest(
      "POST", "/", headers: [("x-amz-target", "DynamoDB_20120810.PutItem")],
      body: Array(#"{"TableName":"Orders","Item":{"pk":{"S":"a"}}}"#.utf8))
    await body(endpoint) { try? await http.send(put, to: Endpoint(endpoint.url)!, timeoutMs: 60_000) }
    let report: ApplicationReport = await endpoint.stop(origin: .now)
    await http.shutDown()
    for listener in listeners { try? await listener.close() }
    return (report, fakes.map { $0.puts.load(ordering: .relaxed) })
  }

  private func listen() async throws -> any Channel {
    try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).childChannelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.configureHTTPServerPipeline()
        try channel.pipeline.syncOperations.addHandler(Handler(self))
      }
    }.bind(host: "127.0.0.1", port: 0).get()
  }

  private final class Handler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let fake: FakeCoordinator
    private var isPut: Bool = false

    init(_ fake: FakeCoordinator) { self.fake = fake }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let part: HTTPServerRequestPart = unwrapInboundIn(data)
      if case .head(let head) = part { isPut = head.headers.first(name: "x-amz-target")?.hasSuffix("PutItem") == true }
      guard case .end = part, fake.manner != .isDead else { return }
      if isPut { fake.puts.add(1, ordering: .relaxed) }
      if fake.manner == .isPaused { return }
      if fake.manner == .breaks, isPut { return context.close(promise: nil) }
      let body: String = isPut ? #"{"ConsumedCapacity":{"CapacityUnits":3}}"# : #"{"Table":\#(CallScript.table)}"#
      let head: HTTPResponseHead = HTTPResponseHead(
        version: .http1_1, status: .ok, headers: ["content-length": "\(body.utf8.count)"])
      context.write(wrapOutboundOut(.head(head)), promise: nil)
      context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: body)))), promise: nil)
      context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }
  }
}
