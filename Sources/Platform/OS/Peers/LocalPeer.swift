internal import CShims
internal import Glibc
package import NIOCore

/// Who has the other end of a TCP connection. The kernel tells it for connections over loopback.
package enum LocalPeer: Equatable, Sendable {
  /// The user that runs this process, or root. They could also read its files or send it signals.
  case owner
  case otherUser(UInt32)
  /// Its program has closed the socket.
  case closed
  /// The connection was reset, or its addresses were translated.
  case unknown
  /// Neither end is on loopback.
  case remote

  /// Takes some microseconds. Ask once for each connection.
  package init(of channel: (any Channel)?) { self.init(at: channel?.remoteAddress, to: channel?.localAddress) }

  package init(at peer: SocketAddress?, to own: SocketAddress?) {
    guard let peer, let own else {
      self = .unknown
      return
    }
    // A local program may call a loopback address from any address of the machine.
    self = Self.isLoopback(peer) || Self.isLoopback(own) ? Self.lookUp(peer, own) : .remote
  }

  package static func isLoopback(_ address: SocketAddress) -> Bool { SocketRow.isLoopback(address) }

  private static func lookUp(_ peer: SocketAddress, _ own: SocketAddress) -> LocalPeer {
    let found = peer.withSockAddr { peer, _ in own.withSockAddr { own, _ in gantry_socket_owner(peer, own) } }
    switch found {
    case Int64(GANTRY_SOCKET_CLOSED): return .closed
    case Int64(GANTRY_SOCKET_MISSING): return .unknown
    case Int64(GANTRY_NO_SOCKET_LOOKUP):
      // Some sandboxes and emulators have only the kernel's tables, which are slow to read.
      guard let peer = SocketRow(peer), let own = SocketRow(own), let user = peer.owner(to: own) else {
        return .unknown
      }
      return of(user: user)
    default: return of(user: UInt32(found))
    }
  }

  private static func of(user: UInt32) -> LocalPeer { user == 0 || user == geteuid() ? .owner : .otherUser(user) }

  /// Why a closed port does not serve this peer, and how to open it. Nil for the owner.
  package var refusal: String? {
    mismatch.map {
      "Only the user that runs Gantry and root are served here: \($0). To serve every user of this machine, add "
        + "'localUsers: all' to the topology, or to the settings file of a process that runs alone, and start it again."
    }
  }

  /// How it differs from the owner. Nil for the owner.
  package var mismatch: String? {
    switch self {
    case .owner: nil
    case .otherUser(let user): "uid \(user) has connected with a process of uid \(geteuid())"
    case .closed, .unknown, .remote: "the kernel names no user for the other end of this connection"
    }
  }
}
