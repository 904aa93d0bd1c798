internal import Bytes
internal import Glibc
internal import NIOCore

/// One end of a TCP connection as the kernel writes it in `/proc/net/tcp` and `/proc/net/tcp6` (proc(5)).
struct SocketRow: Equatable {
  /// The address's four-byte words in this machine's order, in upper-case hexadecimal digits: 8 digits, or 32.
  let address: String
  let port: String

  private static let mappedPrefix = "0000000000000000FFFF0000"

  /// Nil for a Unix socket.
  init?(_ socket: SocketAddress) {
    let bytes = Self.bytes(of: socket)
    guard !bytes.isEmpty else { return nil }
    address = bytes.withUnsafeBytes { Self.words($0) }
    port = Self.digits(UInt32(socket.port ?? 0), count: 4)
  }

  /// The address in the network's order: 4 bytes, or 16; none for a Unix socket.
  private static func bytes(of socket: SocketAddress) -> [UInt8] {
    socket.withSockAddr { pointer, size in
      let all = UnsafeRawBufferPointer(start: pointer, count: size)
      // Where they stand in `sockaddr_in` and `sockaddr_in6` (ip(7), ipv6(7)).
      return switch socket {
      case .v4: Array(all[4..<8])
      case .v6: Array(all[8..<24])
      case .unixDomainSocket: []
      }
    }
  }

  private static func words(_ bytes: UnsafeRawBufferPointer) -> String {
    stride(from: 0, to: bytes.count, by: 4).map { offset in
      digits(bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self), count: 8)
    }.joined()
  }

  private static func digits(_ value: UInt32, count: Int) -> String {
    UInt64(value).digits(count).uppercased()
  }

  /// `::1`, or any IPv4 address that begins with 127, also where an IPv6 socket has it.
  static func isLoopback(_ socket: SocketAddress) -> Bool {
    let bytes = bytes(of: socket)
    let mapped: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]
    if bytes == Array(repeating: 0, count: 15) + [1] { return true }
    return bytes.count == 4 ? bytes[0] == 127 : bytes.starts(with: mapped) && bytes[12] == 127
  }

  /// A reading can skip a row while other sockets close, so one miss proves nothing.
  func owner(to server: SocketRow, read: (String) -> String? = { Files.text($0) }) -> UInt32? {
    for _ in 0..<3 {
      for path in ["/proc/self/net/tcp", "/proc/self/net/tcp6"] {
        if let owner = owner(to: server, in: read(path) ?? "") { return owner }
      }
    }
    return nil
  }

  /// The user whose socket is this end of the connection to `server`, by such a table. Nil where it has none: a socket
  /// whose program has closed it belongs to nobody, and is shown as root's.
  ///
  /// Thousands of sockets may be open: only lines that name both ends are taken apart.
  func owner(to server: SocketRow, in table: String) -> UInt32? {
    table.withCString { table in
      for ends in forms.flatMap({ client in server.forms.map { " \(client) \($0) " } }) {
        var rest = strstr(table, ends)
        while let start = rest {
          // From the addresses on: two ends, state, queues, timer, retransmissions, user, time-out, inode.
          let line = String(decoding: UnsafeRawBufferPointer(start: start, count: strcspn(start, "\n")), as: UTF8.self)
          let fields = line.split(separator: " ")
          if fields.count > 8, fields[8] != "0" { return UInt32(fields[6]) }
          rest = strstr(start + 1, ends)
        }
      }
      return nil
    }
  }

  /// An IPv6 socket that talks to an IPv4 address is listed with that address in its longer form.
  private var forms: [String] { ["\(address):\(port)", "\(Self.mappedPrefix)\(address):\(port)"] }
}
