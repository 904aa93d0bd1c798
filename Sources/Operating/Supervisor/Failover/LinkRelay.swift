internal import Glibc
internal import NIOCore
internal import OS
internal import Synchronization

/// Passes connections on, so that the links of a foreign program can be cut. A cut holds bytes back and closes nothing,
/// as a network does.
struct LinkRelay: Sendable {
  let entrance: SocketAddress
  let target: SocketAddress
  /// A cut from any of these processes stops the relay.
  let peers: [String]

  private static let socketsMax = 512
  private static let chunkBytes = 64 << 10
  private static let pollMs: Int32 = 50
  private static let sockets = Atomic(0)

  /// It closes when the threads of both directions have ended.
  private final class Socket: Sendable {
    let descriptor: Int32

    init(_ descriptor: Int32) {
      self.descriptor = descriptor
      LinkRelay.sockets.add(1, ordering: .relaxed)
      var on: Int32 = 1
      setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, 4)
      setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &on, 4)
    }

    convenience init(for address: SocketAddress) {
      self.init(socket(address.protocol.rawValue, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0))
    }

    deinit {
      close(descriptor)
      LinkRelay.sockets.subtract(1, ordering: .relaxed)
    }
  }

  /// Serves in the background until the process ends.
  func start(obeying cuts: RecordedCuts) throws(CommandError) {
    if let path = entrance.pathname { unlink(path) }
    let listener = Socket(for: entrance)
    guard entrance.withSockAddr({ bind(listener.descriptor, $0, socklen_t($1)) }) == 0,
      listen(listener.descriptor, 64) == 0
    else { throw .system("cannot listen on \(entrance)", errno) }
    BackgroundThread.start {
      while true {
        let caller = Socket(accept(listener.descriptor, nil, nil))
        if caller.descriptor >= 0, Self.sockets.load(ordering: .relaxed) < Self.socketsMax {
          BackgroundThread.start { serve(caller, cuts) }
        } else {
          Pause.milliseconds(10)
        }
      }
    }
  }

  private func serve(_ caller: Socket, _ cuts: RecordedCuts) {
    let callee = Socket(for: target)
    guard awaitLink(for: caller, cuts), target.withSockAddr({ connect(callee.descriptor, $0, socklen_t($1)) }) == 0
    else {
      return
    }
    BackgroundThread.start { pass(from: callee, to: caller, cuts) }
    pass(from: caller, to: callee, cuts)
  }

  private func pass(from source: Socket, to receiver: Socket, _ cuts: RecordedCuts) {
    var buffer = [UInt8](repeating: 0, count: Self.chunkBytes)
    while true {
      let count = read(source.descriptor, &buffer, Self.chunkBytes)
      if count < 0, errno == EINTR { continue }
      // The end of a connection does not cross a cut either.
      guard awaitLink(for: receiver, cuts), count > 0,
        (try? Files.write(Array(buffer[..<count]), to: receiver.descriptor, "a relay")) != nil
      else { break }
    }
    shutdown(receiver.descriptor, Int32(SHUT_WR))
  }

  /// Waits while the link is cut. Returns false if the other end of the socket gives up first.
  private func awaitLink(for socket: Socket, _ cuts: RecordedCuts) -> Bool {
    var hangUp = pollfd(fd: socket.descriptor, events: 0x2000, revents: 0)  // POLLRDHUP
    while cuts.peers.contains(where: peers.contains) {
      if poll(&hangUp, 1, Self.pollMs) > 0 { return false }
    }
    return true
  }
}
