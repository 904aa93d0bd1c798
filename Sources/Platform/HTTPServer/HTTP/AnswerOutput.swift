internal import NIOCore
internal import OS

/// The way out of an HTTP/1.1 connection. Short answers are gathered in one buffer and sent straight to the socket.
///
/// The channel gets long answers, what the socket does not take at once, and everything on a connection with TLS. While
/// the channel holds bytes, nothing is sent past it.
final class AnswerOutput {
  /// Short answers are appended here, if ``hasRoom(forBody:)``.
  var gathered: ByteBuffer = ByteBuffer()
  /// Nil if all bytes must pass the channel's handlers.
  private let socket: NIOBSDSocket.Handle?
  private var writesInChannel: Int = 0

  /// The buffer stays with its connection, so it must be small.
  private static let gatheredBytesMax: Int = 3 << 10

  init(socket: NIOBSDSocket.Handle?) { self.socket = socket }

  /// Whether the channel surely holds no bytes.
  var isDirect: Bool { socket != nil && writesInChannel == 0 }

  func hasRoom(forBody bytes: Int) -> Bool { gathered.writerIndex + bytes <= Self.gatheredBytesMax }

  /// Queues bytes in the channel, after those that were gathered.
  func write(_ buffer: ByteBuffer, _ context: ChannelHandlerContext, promise: EventLoopPromise<Void>? = nil) {
    // The channel may report that it is full, and further answers may follow from that. So both parts go in one write.
    var bytes: ByteBuffer = buffer
    if gathered.readableBytes > 0 {
      bytes = takeGathered()
      bytes.writeImmutableBuffer(buffer)
    }
    guard socket != nil else { return context.write(NIOAny(bytes), promise: promise) }
    let written: EventLoopPromise<Void> = promise ?? context.eventLoop.makePromise()
    writesInChannel += 1
    written.futureResult.assumeIsolated().whenSuccess { [self] in writesInChannel -= 1 }
    context.write(NIOAny(bytes), promise: written)
  }

  func flush(_ context: ChannelHandlerContext) {
    if let socket, writesInChannel == 0 {
      gathered.send(to: socket, of: context)
      if gathered.readableBytes == 0 { return gathered.clear() }
    }
    if gathered.readableBytes > 0 { write(takeGathered(), context) }
    context.flush()
  }

  private func takeGathered() -> ByteBuffer {
    defer { gathered = ByteBuffer() }
    return gathered
  }
}
