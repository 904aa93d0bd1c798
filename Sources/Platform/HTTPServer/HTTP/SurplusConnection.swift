internal import NIOCore
internal import Synchronization

/// A connection beyond the server's limit: its first request is answered with the reason, then it is closed.
///
/// It waits for the client's first bytes, because many clients take an answer that comes before them for a fault. After
/// the answer it reads and drops what is still sent: closing at once would reset the connection, and the client might
/// never see the reason.
final class SurplusConnection: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// How many there are. They cost file descriptors too, so that beyond a share of the limit connections are closed
  /// without a word.
  final class Count: Sendable {
    private let open = Atomic<Int>(0)
    private let openMax: Int
    private let wasTold = Atomic<Bool>(false)
    private let onFirst: @Sendable () -> Void

    /// - Parameter onFirst: called once, when the limit is reached for the first time.
    init(_ limits: HTTPLimits, onFirst: @escaping @Sendable () -> Void) {
      openMax = max(limits.connectionsMax / 16, 1)
      self.onFirst = onFirst
    }

    /// False where there is no room for one more.
    fileprivate func add() -> Bool {
      if !wasTold.exchange(true, ordering: .relaxed) { onFirst() }
      guard open.wrappingAdd(1, ordering: .relaxed).newValue > openMax else { return true }
      remove()
      return false
    }

    fileprivate func remove() { open.wrappingSubtract(1, ordering: .relaxed) }
  }

  private let count: Count
  private let reason: String
  private let timeout: TimeAmount
  private var first = ByteBuffer()
  private var isAnswered = false
  private var isOpen = true
  private var end: Scheduled<Void>?

  private init(_ count: Count, _ limits: HTTPLimits) {
    self.count = count
    reason =
      "This server has \(limits.connectionsMax) open connections and takes no more: reuse connections, or try later."
    timeout = .milliseconds(Int64(limits.drainTimeoutMs))
  }

  /// Takes the connection over, or closes it.
  static func take(_ channel: any Channel, _ count: Count, _ limits: HTTPLimits) throws {
    guard count.add() else { return channel.close(promise: nil) }
    try channel.pipeline.syncOperations.addHandler(SurplusConnection(count, limits))
  }

  func handlerAdded(context: ChannelHandlerContext) {
    let channel = context.channel
    end = context.eventLoop.scheduleTask(in: timeout) { channel.close(promise: nil) }
  }

  func handlerRemoved(context: ChannelHandlerContext) { leave() }

  func channelInactive(context: ChannelHandlerContext) { leave() }

  private func leave() {
    guard isOpen else { return }
    isOpen = false
    end?.cancel()
    count.remove()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !isAnswered else { return }
    var bytes = unwrapInboundIn(data)
    first.writeBuffer(&bytes)
    let known = min(first.readableBytes, ProtocolDetector.preface.count)
    let speaksHTTP2 = first.readableBytesView.prefix(known).elementsEqual(ProtocolDetector.preface.prefix(known))
    if speaksHTTP2, known < ProtocolDetector.preface.count { return }
    isAnswered = true
    let answer = speaksHTTP2 ? Self.goAway(reason) : Self.unavailable(reason)
    let written = context.eventLoop.makePromise(of: Void.self)
    written.futureResult.assumeIsolated().whenComplete { _ in context.close(mode: .output, promise: nil) }
    context.writeAndFlush(wrapOutboundOut(context.channel.allocator.buffer(bytes: answer)), promise: written)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .some(.inputClosed) = event as? ChannelEvent { context.close(promise: nil) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  /// Clients of AWS services try again after a 503.
  private static func unavailable(_ reason: String) -> [UInt8] {
    let head = [
      "HTTP/1.1 503 Service Unavailable", "content-type: text/plain; charset=utf-8",
      "content-length: \(reason.utf8.count + 1)", "retry-after: 1", "connection: close", "", "",
    ]
    return Array((head.joined(separator: "\r\n") + reason + "\n").utf8)
  }

  /// Empty settings, then GOAWAY: no stream was begun, ENHANCE_YOUR_CALM, and the reason (RFC 9113, section 6.8).
  private static func goAway(_ reason: String) -> [UInt8] {
    let payload: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 11] + reason.utf8
    let settings: [UInt8] = [0, 0, 0, 4, 0, 0, 0, 0, 0]
    return settings + [0, UInt8(payload.count >> 8), UInt8(payload.count & 255), 7, 0, 0, 0, 0, 0] + payload
  }
}
