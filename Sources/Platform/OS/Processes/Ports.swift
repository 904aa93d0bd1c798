internal import Glibc
internal import NIOCore

/// Ports on loopback.
package enum Ports {
  /// Below the range that the system gives to outgoing connections (32768 up by default), so that none of those can
  /// take a port between the choice and its use, or while its process is down.
  package static let range = 20_000...31_999

  package static func isFree(_ port: Int) -> Bool {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    var on: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, socklen_t(MemoryLayout<Int32>.size))
    guard let address: SocketAddress = try? SocketAddress(ipAddress: "127.0.0.1", port: port) else { return false }
    let bound: Int32 = address.withSockAddr { bind(descriptor, $0, socklen_t($1)) }
    return bound == 0 && listen(descriptor, 1) == 0
  }

  /// A free port that is not among `taken`.
  package static func pick(except taken: Set<Int>) throws(CommandError) -> Int {
    for _ in 0..<2_000 {
      let port = Int.random(in: range)
      if !taken.contains(port) && isFree(port) { return port }
    }
    throw CommandError("no free port between \(range.lowerBound) and \(range.upperBound) on 127.0.0.1")
  }
}
