internal import Glibc
internal import NIOCore

/// A connection to a port on loopback, for the few questions that are asked outside of a load.
final class BlockingSocket {
  private let descriptor: Int32

  /// Nil where nothing takes the connection.
  init?(port: Int, timeoutSeconds: Int = 2) {
    descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    var timeout = timeval(tv_sec: timeoutSeconds, tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    guard let address = try? SocketAddress(ipAddress: "127.0.0.1", port: port),
      address.withSockAddr({ connect(descriptor, $0, socklen_t($1)) }) == 0
    else { return nil }
  }

  deinit { close(descriptor) }

  func send(_ bytes: ByteBuffer) -> Bool {
    bytes.withUnsafeReadableBytes { Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) == $0.count }
  }

  /// Nil at the end, or where nothing came in time.
  func receive() -> ByteBuffer? {
    var bytes = [UInt8](repeating: 0, count: 16 << 10)
    let count: Int = read(descriptor, &bytes, bytes.count)
    return count > 0 ? ByteBuffer(bytes: bytes[..<count]) : nil
  }
}
