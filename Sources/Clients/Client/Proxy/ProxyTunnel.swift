package import NIOCore
package import NIOPosix

extension ClientBootstrap {
  /// Connects to the endpoint, through its proxy if it has one. TLS is left to the caller, so a proxy reads nothing.
  package func reach(_ endpoint: Endpoint, on loop: any EventLoop) -> EventLoopFuture<any Channel> {
    let proxy: HTTPSProxy?
    do { proxy = try HTTPSProxy(for: endpoint) } catch { return loop.makeFailedFuture(error) }
    guard let proxy else { return connect(host: endpoint.host, port: endpoint.port) }
    return connect(host: proxy.address.host, port: proxy.address.port)
      .flatMapErrorThrowing { _ in throw proxy.failure("cannot be reached") }
      .flatMap { channel in
        let opened = channel.eventLoop.makePromise(of: Void.self)
        do {
          try channel.pipeline.syncOperations.addHandler(ProxyTunnel(proxy, to: endpoint, opened), position: .first)
        } catch { opened.fail(proxy.failure("closed the connection")) }
        opened.futureResult.whenFailure { _ in channel.close(promise: nil) }
        return opened.futureResult.map { channel }
      }
  }
}

/// Sends `CONNECT`, and leaves the pipeline when the proxy has agreed (RFC 9110, section 9.3.6).
private final class ProxyTunnel: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private let proxy: HTTPSProxy
  private let target: String
  private let opened: EventLoopPromise<Void>
  private var answer: [UInt8] = []

  init(_ proxy: HTTPSProxy, to endpoint: Endpoint, _ opened: EventLoopPromise<Void>) {
    self.proxy = proxy
    self.opened = opened
    target = "\(endpoint.host):\(endpoint.port)"
  }

  func handlerAdded(context: ChannelHandlerContext) {
    let deadline = context.eventLoop.scheduleTask(in: .milliseconds(ClientLimits.tunnelTimeoutMs)) { [opened, proxy] in
      opened.fail(proxy.failure("does not answer"))
    }
    opened.futureResult.whenComplete { _ in deadline.cancel() }
    let authorization = proxy.authorization.map { "Proxy-Authorization: \($0)\r\n" } ?? ""
    let request = "CONNECT \(target) HTTP/1.1\r\nHost: \(target)\r\n\(authorization)\r\n"
    context.writeAndFlush(wrapOutboundOut(ByteBuffer(string: request)), promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    answer += unwrapInboundIn(data).readableBytesView
    guard answer.firstRange(of: "\r\n\r\n".utf8) != nil else {
      if answer.count > ClientLimits.tunnelAnswerBytesMax { opened.fail(proxy.failure("does not speak HTTP")) }
      return
    }
    switch Int(String(decoding: answer.dropFirst("HTTP/1.1 ".count).prefix(3), as: UTF8.self)) {
    case (200..<300)?: context.pipeline.syncOperations.removeHandler(context: context, promise: opened)
    case let status?: opened.fail(proxy.failure("answers with HTTP \(status)"))
    case nil: opened.fail(proxy.failure("does not speak HTTP"))
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    opened.fail(proxy.failure("closed the connection"))
    context.fireChannelInactive()
  }
}
