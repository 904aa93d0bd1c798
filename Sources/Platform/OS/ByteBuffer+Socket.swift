internal import Glibc
package import NIOCore

extension ByteBuffer {
  /// Sends what a channel's socket takes at once, past the channel's handlers. The rest stays readable.
  ///
  /// The channel must hold no bytes. Give it the rest: after an error it tries the same bytes, and reports the error.
  package mutating func send(to socket: NIOBSDSocket.Handle, of context: ChannelHandlerContext) {
    // The descriptor of a closed channel may belong to another connection by now.
    guard context.channel.isActive else { return }
    _ = readWithUnsafeReadableBytes { max(Glibc.send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)), 0) }
  }
}
