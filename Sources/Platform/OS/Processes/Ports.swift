internal import Glibc
internal import NIOCore
internal import Synchronization

/// Ports on loopback.
package enum Ports {
  /// Below the range that the system gives to outgoing connections (32768 up by default), so that none of those can
  /// take a port between the choice and its use, or while its process is down.
  package static let range = 20_000...31_999
  private static let reserved = Mutex<Set<Int>>([])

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

  /// Keeps other clusters from choosing a port until this process ends. A port looks free to them before its server
  /// starts, and while that is down. Returns false if the port is in use, or reserved by another process.
  package static func reserve(_ port: Int) -> Bool {
    reserved.withLock { $0.contains(port) || (hold("gantry-port-\(port)") && $0.insert(port).inserted) } && isFree(port)
  }

  /// Binds an abstract socket, which needs no file and ends with its process. False if another socket has the name.
  private static func hold(_ name: String) -> Bool {
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    let address = withUnsafeBytes(of: sa_family_t(AF_UNIX), Array.init) + [0] + Array(name.utf8)
    let failure = address.withUnsafeBytes {
      bind(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count)) == 0 ? 0 : errno
    }
    if failure != 0 { close(descriptor) }
    return failure != EADDRINUSE
  }

  /// Reserves a free port that is not among `taken`.
  package static func pick(except taken: Set<Int>) throws(CommandError) -> Int {
    for _ in 0..<2_000 {
      let port = Int.random(in: range)
      if !taken.contains(port) && reserve(port) { return port }
    }
    throw CommandError("no free port between \(range.lowerBound) and \(range.upperBound) on 127.0.0.1")
  }
}
