internal import Glibc
internal import NIOCore
internal import OS
internal import Settings

/// Accepts plain sockets, which another process can take over. It listens until this process ends.
struct DIMSEListener: Sendable {
  private static let backlog: Int32 = 256

  /// With the port that the system chose.
  let address: HostPort
  private let descriptor: Int32

  init(on wanted: HostPort) throws {
    guard let place = try? SocketAddress.makeAddressResolvingHost(wanted.host, port: wanted.port) else {
      throw CommandError("cannot listen on \(wanted) ('dicom'): the host is unknown")
    }
    let descriptor = socket(place.protocol.rawValue, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    var on: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, socklen_t(MemoryLayout<Int32>.size))
    guard place.withSockAddr({ bind(descriptor, $0, socklen_t($1)) }) == 0, listen(descriptor, Self.backlog) == 0,
      let port = Self.address(of: descriptor, by: getsockname)?.port
    else { throw CommandError.system("choose another address for 'dicom'; cannot listen on \(wanted)", errno) }
    (self.descriptor, address) = (descriptor, HostPort(host: wanted.host, port: port))
  }

  /// - Parameter take: the socket is closed when it returns.
  func start(_ take: @escaping @Sendable (_ socket: Int32, _ address: String) -> Void) {
    BackgroundThread.start {
      while true {
        let socket = accept(descriptor, nil, nil)
        // Running out of descriptors must not end the listener.
        guard socket >= 0 else {
          Pause.milliseconds(10)
          continue
        }
        if let peer = Self.address(of: socket, by: getpeername)?.ipAddress { take(socket, peer) }
        close(socket)
      }
    }
  }

  static func peer(of socket: Int32) -> LocalPeer {
    LocalPeer(at: address(of: socket, by: getpeername), to: address(of: socket, by: getsockname))
  }

  private static func address(
    of socket: Int32, by ask: (Int32, UnsafeMutablePointer<sockaddr>?, UnsafeMutablePointer<socklen_t>?) -> Int32
  ) -> SocketAddress? {
    withUnsafeTemporaryAllocation(of: sockaddr_storage.self, capacity: 1) {
      let found = UnsafeMutableRawBufferPointer($0)
      var length = socklen_t(found.count)
      guard ask(socket, found.baseAddress?.assumingMemoryBound(to: sockaddr.self), &length) == 0 else { return nil }
      return found.load(as: sa_family_t.self) == AF_INET6
        ? SocketAddress(found.load(as: sockaddr_in6.self)) : SocketAddress(found.load(as: sockaddr_in.self))
    }
  }
}
