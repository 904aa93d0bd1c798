internal import NIOCore
internal import NIOHTTP1
internal import OS

/// One connection of the application. The pipeline hands it one request at a time.
final class ApplicationConnection: ChannelInboundHandler {
  typealias InboundIn = HTTPServerRequestPart
  typealias OutboundOut = HTTPServerResponsePart

  private let proxy: CallProxy
  private let instance: Int
  private var request: ProxiedRequest?
  /// Sent when the rest of the request has been read and dropped: a client that still writes would see only a reset.
  private var refusal: ProxiedAnswer?
  private var ticket: UpstreamTicket?
  private var heldBytes: Int = 0 {
    didSet { proxy.heldBytes += heldBytes - oldValue }
  }

  init(_ proxy: CallProxy, instance: Int) {
    self.proxy = proxy
    self.instance = instance
  }

  func channelActive(context: ChannelHandlerContext) {
    guard proxy.connections.count < ApplicationLimits.connectionsMax else { return context.close(promise: nil) }
    proxy.connections[ObjectIdentifier(self)] = context.channel
    guard proxy.isPrivate, LocalPeer(of: context.channel) != .owner else { return }
    refusal = .error(.badRequest, "AccessDeniedException", "Only the user that started this endpoint may call it.")
  }

  func channelInactive(context: ChannelHandlerContext) {
    proxy.connections[ObjectIdentifier(self)] = nil
    request = nil
    heldBytes = 0
    ticket?.cancel()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard context.channel.isActive else { return }
    switch unwrapInboundIn(data) {
    case .head(let head):
      request = ProxiedRequest(head: head)
      guard head.headers.first(name: "expect")?.lowercased() == "100-continue" else { return }
      context.writeAndFlush(
        wrapOutboundOut(.head(HTTPResponseHead(version: .http1_1, status: .continue))), promise: nil)
    case .body(let buffer): take(buffer)
    case .end: serve(context)
    }
  }

  private func take(_ buffer: ByteBuffer) {
    guard refusal == nil else { return }
    heldBytes += buffer.readableBytes
    if heldBytes > ApplicationLimits.requestBytesMax {
      refusal = .error(.payloadTooLarge, "RequestEntityTooLarge", "A request may have 16 MB.")
    } else if proxy.heldBytes > ApplicationLimits.heldBytesMax {
      refusal = .error(.serviceUnavailable, "ServiceUnavailable", "Too many large requests are under way. Try again.")
    } else {
      request?.body += [UInt8](buffer: buffer)
    }
  }

  private func serve(_ context: ChannelHandlerContext) {
    guard let whole = request, refusal == nil else { return reply(refusal, context) }
    let next: UpstreamTicket = UpstreamTicket()
    (request, ticket) = (nil, next)
    proxy.serve(whole, of: instance, next) { answer in
      var answer = answer
      // A gate's answer has come over another connection. RFC 9112, 9.6.
      if !whole.head.isKeepAlive { answer?.head.headers.replaceOrAdd(name: "connection", value: "close") }
      self.reply(answer, context)
    }
  }

  private func reply(_ answer: ProxiedAnswer?, _ context: ChannelHandlerContext) {
    heldBytes = 0
    guard context.channel.isActive else { return }
    guard let answer else { return context.close(promise: nil) }
    context.write(wrapOutboundOut(.head(answer.head)), promise: nil)
    // The end releases the next request. It waits for the body, so that unread answers cannot pile up.
    context.writeAndFlush(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: answer.body))))).assumeIsolated()
      .whenSuccess { [self] in
        guard answer.head.isKeepAlive else { return context.close(promise: nil) }
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
      }
  }
}
