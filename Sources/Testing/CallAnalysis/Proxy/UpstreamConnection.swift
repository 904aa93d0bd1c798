internal import NIOCore
internal import NIOHTTP1

/// One connection to a process of the cluster, with one request at a time.
final class UpstreamConnection: ChannelInboundHandler {
  typealias InboundIn = HTTPClientResponsePart
  typealias OutboundOut = HTTPClientRequestPart

  private var context: ChannelHandlerContext?
  private var answer: ProxiedAnswer?
  private var completion: ((UpstreamResult) -> Void)?

  var isOpen: Bool { context?.channel.isActive == true }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func send(_ request: ProxiedRequest, _ completion: @escaping (UpstreamResult) -> Void) {
    guard let context, isOpen else { return completion(.unsent) }
    self.completion = completion
    var head: HTTPRequestHead = request.head
    for name in ["transfer-encoding", "expect", "upgrade"] { head.headers.remove(name: name) }
    head.headers.replaceOrAdd(name: "content-length", value: "\(request.body.count)")
    context.write(wrapOutboundOut(.head(head)), promise: nil)
    context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: request.body)))), promise: nil)
    context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
  }

  func close() { finish(.broken) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard completion != nil else { return close() }
    switch unwrapInboundIn(data) {
    case .head(let head): answer = ProxiedAnswer(head: head)
    case .body(let buffer):
      answer?.body += [UInt8](buffer: buffer)
      if answer?.body.count ?? 0 > ApplicationLimits.answerBytesMax { close() }
    case .end: finish(answer.map { .answered($0) } ?? .broken)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { close() }

  func channelInactive(context: ChannelHandlerContext) { close() }

  private func finish(_ result: UpstreamResult) {
    let waiting: ((UpstreamResult) -> Void)? = completion
    completion = nil
    answer = nil
    if isOpen, result.answer?.head.isKeepAlive != true { context?.close(promise: nil) }
    waiting?(result)
  }
}
