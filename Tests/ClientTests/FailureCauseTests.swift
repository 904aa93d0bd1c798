import NIOCore
import NIOPosix
import Testing

@testable import Client

/// Sends its text when a request arrives, and never closes the connection.
private final class FixedReply: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let text: String

  init(_ text: String) { self.text = text }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    context.channel.writeAndFlush(ByteBuffer(string: text), promise: nil)
  }
}

@Suite struct FailureCauseTests {
  private func failure(after text: String, timeoutMs: Int) async throws -> TransportFailure? {
    let server: any Channel = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(FixedReply(text)) }
      }
      .bind(host: "127.0.0.1", port: 0).get()
    defer { server.close(promise: nil) }
    let endpoint: Endpoint = Endpoint(host: "127.0.0.1", port: try #require(server.localAddress?.port))
    return await #expect(throws: TransportFailure.self) {
      try await HTTPClient.during { try await $0.get("/", from: endpoint, timeoutMs: timeoutMs) }
    }
  }

  @Test("A server that stays silent causes a time-out, not a closed connection") func silence() async throws {
    #expect(try await failure(after: "", timeoutMs: 50)?.code == .timeout)
  }

  @Test("An answer that is not HTTP is reported as malformed") func nonsense() async throws {
    #expect(try await failure(after: "hello\r\n\r\n", timeoutMs: 60_000)?.code == .malformed)
  }
}
