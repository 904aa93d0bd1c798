import Client
import Items
import NIOCore
import NIOHTTP1
import NIOPosix

/// Two HTTP servers on loopback that divide the API as Amazon does: one has tables and refuses calls for streams, the other
/// has streams and refuses calls for tables.
final class AmazonServer: Sendable {
  let service: AmazonService
  private let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
  private let channels: [any Channel]

  init(_ service: AmazonService) throws {
    self.service = service
    let group = group
    channels = try [APIFamily.tables, .streams].map { family in
      try ServerBootstrap(group: group)
        .childChannelInitializer { channel in
          channel.eventLoop.makeCompletedFuture {
            try channel.pipeline.syncOperations.configureHTTPServerPipeline(withErrorHandling: true)
            try channel.pipeline.syncOperations.addHandler(Answering(service, family))
          }
        }
        .bind(host: "127.0.0.1", port: 0).wait()
    }
  }

  var tables: Endpoint { Endpoint(host: "127.0.0.1", port: channels[0].localAddress!.port!) }

  var streams: Endpoint { Endpoint(host: "127.0.0.1", port: channels[1].localAddress!.port!) }

  func stop() async { try? await group.shutdownGracefully() }

  private final class Answering: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let service: AmazonService
    private let family: APIFamily
    private var head: HTTPRequestHead?
    private var body: [UInt8] = []

    init(_ service: AmazonService, _ family: APIFamily) { (self.service, self.family) = (service, family) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      switch unwrapInboundIn(data) {
      case .head(let head): (self.head, body) = (head, [])
      case .body(let buffer): body += buffer.readableBytesView
      case .end:
        let headers = head!.headers
        let (status, answer) = service.answer(
          target: headers.first(name: "X-Amz-Target") ?? "", at: family, body: body,
          authorization: headers.first(name: "Authorization") ?? "", token: headers.first(name: "X-Amz-Security-Token"))
        let response = HTTPResponseHead(
          version: .http1_1, status: HTTPResponseStatus(statusCode: status),
          headers: ["Content-Length": "\(answer.count)", "Content-Type": "application/x-amz-json-1.0"])
        context.write(wrapOutboundOut(.head(response)), promise: nil)
        context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: answer)))), promise: nil)
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
      }
    }
  }
}
