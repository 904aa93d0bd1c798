internal import Glibc
internal import NIOCore

/// Free ports on loopback, below the range that the system gives to outgoing connections.
enum LocalPorts {
  static func pick(_ count: Int) throws(ComparisonError) -> [Int] {
    var found: [Int] = []
    for _ in 0..<2_000 where found.count < count {
      let port = Int.random(in: 20_000...31_999)
      if !found.contains(port), isFree(port) { found.append(port) }
    }
    guard found.count == count else { throw ComparisonError("no \(count) free ports on 127.0.0.1") }
    return found
  }

  private static func isFree(_ port: Int) -> Bool {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    guard let address = try? SocketAddress(ipAddress: "127.0.0.1", port: port) else { return false }
    return address.withSockAddr { bind(descriptor, $0, socklen_t($1)) } == 0
  }
}
