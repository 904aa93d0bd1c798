internal import NIOCore

/// Sits before the general HTTP decoder and reads plain requests itself (``PlainHeadParser``).
///
/// At the first head that is not plain, or not whole, the decoder takes over for the rest of the connection. So the two never
/// have to agree on where a request ends.
final class RequestReader: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer

  private let connection: HTTPConnection
  private var parser: PlainHeadParser
  private var bodyBytesLeft: Int = 0
  private var usesDecoder: Bool = false

  init(_ connection: HTTPConnection, _ limits: HTTPLimits) {
    self.connection = connection
    parser = PlainHeadParser(limits)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var input: ByteBuffer = unwrapInboundIn(data)
    connection.count(receivedBytes: input.readableBytes)
    while !usesDecoder, input.readableBytes > 0 {
      if bodyBytesLeft > 0 { readBody(&input) } else { readHead(&input) }
    }
    guard usesDecoder else { return }
    connection.willDecode(input.readableBytes)
    context.fireChannelRead(wrapInboundOut(input))
    connection.didDecode()
  }

  func channelReadComplete(context: ChannelHandlerContext) { connection.flushNow() }

  private func readHead(_ input: inout ByteBuffer) {
    guard let plain: PlainHead = input.withUnsafeReadableBytes({ parser.parse($0) }) else {
      // An empty line between requests begins none (RFC 9112, section 2.2).
      usesDecoder = input.getInteger(at: input.readerIndex, as: UInt16.self) != 0x0D0A
      if !usesDecoder { input.moveReaderIndex(forwardBy: 2) }
      return
    }
    input.moveReaderIndex(forwardBy: plain.bytes)
    if connection.mayAskAtOnce(plain), let body: ByteBuffer = input.readSlice(length: plain.bodyBytes) {
      return connection.askAtOnce(plain, body: body)
    }
    connection.receive(plain.head)
    bodyBytesLeft = plain.bodyBytes
    if bodyBytesLeft == 0 { connection.receiveEnd() }
  }

  private func readBody(_ input: inout ByteBuffer) {
    guard let part: ByteBuffer = input.readSlice(length: min(bodyBytesLeft, input.readableBytes)) else { return }
    bodyBytesLeft -= part.readableBytes
    connection.receive(part)
    if bodyBytesLeft == 0 { connection.receiveEnd() }
  }
}
