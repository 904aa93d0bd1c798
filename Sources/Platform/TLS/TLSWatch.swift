internal import NIOCore
internal import NIOSSL
internal import NIOTLS

/// Sits behind the handler that encrypts. It bounds the handshake, checks the peer's membership, and makes the connection
/// end as a plain one does.
final class TLSWatch: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = ByteBuffer

  private enum State {
    case handshaking, open, ended
  }

  /// Hears once how the handshake ended.
  var onEnd: ((TLSFailure?) -> Void)?

  private let timeout: TimeAmount
  private var state: State = .handshaking
  private var deadline: Scheduled<Void>?
  private var cipher: NIOSSLHandler?
  private var needsMember: Bool = true

  init(timeout: TimeAmount) { self.timeout = timeout }

  /// Begins TLS as a client, in front of the channel's other handlers. The future ends with the handshake.
  static func connect(
    _ channel: any Channel, _ context: NIOSSLContext, name: String?, needsMember: Bool, timeout: TimeAmount
  ) -> EventLoopFuture<Void> {
    guard channel.isActive else { return channel.eventLoop.makeFailedFuture(TLSFailure.closed) }
    let isOpen: EventLoopPromise<Void> = channel.eventLoop.makePromise()
    let watch: TLSWatch = TLSWatch(timeout: timeout)
    watch.onEnd = { (failure: TLSFailure?) in if let failure { isOpen.fail(failure) } else { isOpen.succeed() } }
    do {
      try channel.pipeline.syncOperations.addHandler(watch, position: .first)
      try watch.begin(
        NIOSSLClientHandler(context: context, serverHostname: name), on: channel, needsMember: needsMember)
    } catch {
      watch.end(TLSFailure(connection: error))
      channel.close(promise: nil)
    }
    return isOpen.futureResult
  }

  func begin(_ cipher: NIOSSLHandler, on channel: any Channel, needsMember: Bool) throws {
    (self.cipher, self.needsMember) = (cipher, needsMember)
    try channel.pipeline.syncOperations.addHandler(cipher, position: .before(self))
  }

  func handlerAdded(context: ChannelHandlerContext) {
    deadline = context.eventLoop.assumeIsolated().scheduleTask(in: timeout) { [self] in fail(.timedOut, context) }
  }

  func handlerRemoved(context: ChannelHandlerContext) { end(.closed) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if state == .open { context.fireChannelRead(data) }
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    // Before the client's first record nothing would encrypt it.
    if cipher == nil { promise?.fail(TLSFailure.closed) } else { context.write(data, promise: promise) }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .handshakeCompleted? = event as? TLSUserEvent {
      guard !needsMember || cipher?.peerCertificate?.isOfMember == true else { return fail(.noMember, context) }
      end(nil)
    }
    if case .inputClosed? = event as? ChannelEvent, state != .open { return fail(.closed, context) }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    // Many peers close without a last record. Every message has its own framing, so a cut one is noticed anyway.
    if case .uncleanShutdown? = error as? NIOSSLError { return }
    if error is IOError { context.fireErrorCaught(error) } else { fail(TLSFailure(connection: error), context) }
  }

  /// Sends the last record, and does not wait for the peer's: it may be paused or cut off.
  func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    guard mode == .all, let cipher,
      let socket: ChannelHandlerContext = try? context.pipeline.syncOperations.context(handler: cipher)
    else { return context.close(mode: mode, promise: promise) }
    context.channel.closeFuture.cascade(to: promise)
    if state == .open {
      state = .ended
      context.close(promise: nil)
      // Within a flush the record is only queued. The cipher's time-out of zero then closes on the next step.
      if (try? context.channel.syncOptions?.getOption(.bufferedWritableBytes)) != 0 { return }
    }
    socket.close(promise: nil)
  }

  private func fail(_ failure: TLSFailure, _ context: ChannelHandlerContext) {
    guard state != .ended else { return }
    end(failure)
    context.fireErrorCaught(failure)
    close(context: context, mode: .all, promise: nil)
  }

  private func end(_ failure: TLSFailure?) {
    state = failure == nil ? .open : .ended
    deadline.take()?.cancel()
    onEnd.take()?(failure)
  }
}
