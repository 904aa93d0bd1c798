internal import NIOCore
internal import NIOSSL

/// Waits for a client's first record, chooses the certificate by it, and puts TLS in its own place.
final class TLSGreeter: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private static let handshakeRecord: UInt8 = 22
  private static let advice: String = "This port speaks only TLS: begin the URL with https://.\n"

  private let server: ServerTLS
  private let watch: TLSWatch
  private var held: ByteBuffer = ByteBuffer()
  private var isRefused: Bool = false

  init(_ server: ServerTLS, _ watch: TLSWatch) { (self.server, self.watch) = (server, watch) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !isRefused else { return }
    watch.onEnd = { [server] (failure: TLSFailure?) in if failure != nil { server.onFailure() } }
    held.writeImmutableBuffer(unwrapInboundIn(data))
    guard held.readableBytesView.first == Self.handshakeRecord else { return refuse(context) }
    guard let length: UInt16 = held.getInteger(at: TLSLimits.recordHeaderBytes - 2),
      held.readableBytes >= TLSLimits.recordHeaderBytes + min(Int(length), TLSLimits.recordBytesMax)
    else { return }
    begin(context)
  }

  /// The record is searched and not parsed: the name only selects the stricter terms.
  private func begin(_ context: ChannelHandlerContext) {
    let terms: (context: NIOSSLContext, needsMember: Bool) = server.terms(
      asksForMember: held.readableBytesView.firstRange(of: Array(MemberFiles.name.utf8)) != nil)
    do {
      try watch.begin(NIOSSLServerHandler(context: terms.context), on: context.channel, needsMember: terms.needsMember)
    } catch {
      return context.close(promise: nil)
    }
    context.fireChannelRead(wrapInboundOut(held))
    context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
  }

  /// Further input is dropped until the client or the time-out ends the connection. A reset could destroy the answer.
  private func refuse(_ context: ChannelHandlerContext) {
    isRefused = true
    let head: String = "HTTP/1.1 400 Bad Request\r\nconnection: close\r\ncontent-length: \(Self.advice.utf8.count)"
    context.writeAndFlush(wrapOutboundOut(ByteBuffer(string: head + "\r\n\r\n" + Self.advice)), promise: nil)
    context.close(mode: .output, promise: nil)
  }
}
