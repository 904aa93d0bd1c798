import NIOCore
import NIOPosix
import Testing

@testable import OS

/// Tables as the kernel prints them (proc(5)).
@Suite struct LocalCallerTests {
  private static let head =
    "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"

  private func row(_ ip: String, _ port: Int) throws -> SocketRow {
    try #require(SocketRow(try SocketAddress(ipAddress: ip, port: port)))
  }

  #if _endian(little)
    @Test func theClientsEndOfAConnectionTellsItsUser() throws {
      let table =
        Self.head
        + "   0: 0100007F:1F90 0100007F:C001 01 00000000:00000000 00:00000000 00000000     0        0 11 1 0\n"
        + "   1: 0100007F:C001 0100007F:1F90 01 00000000:00000000 00:00000000 00000000  1000        0 12 1 0\n"
      let (client, server) = (try row("127.0.0.1", 49_153), try row("127.0.0.1", 8_080))
      #expect(client.owner(to: server, in: table) == 1_000)
      #expect(client.owner(to: try row("127.0.0.1", 8_081), in: table) == nil)
      var firstOneSkipsIt = [Self.head, Self.head, table].makeIterator()
      #expect(client.owner(to: server) { _ in firstOneSkipsIt.next() } == 1_000)
    }

    /// The kernel shows it as root's, but nobody knows whose it was.
    @Test func aSocketThatItsProgramClosedIsNobodys() throws {
      let table =
        Self.head + "   1: 0100007F:C001 0100007F:1F90 04 00000000:00000000 00:00000000 00000000     0        0 0 1 0\n"
      #expect(try row("127.0.0.1", 49_153).owner(to: try row("127.0.0.1", 8_080), in: table) == nil)
    }

    /// Java's clients connect so.
    @Test func anIPv4AddressInAnIPv6TableIsFound() throws {
      let mapped = "0000000000000000FFFF00000100007F"
      let table =
        Self.head
        + "   1: \(mapped):C001 \(mapped):1F90 01 00000000:00000000 00:00000000 00000000   33        0 12 1 0\n"
      #expect(try row("127.0.0.1", 49_153).owner(to: try row("127.0.0.1", 8_080), in: table) == 33)
    }
  #endif

  @Test func theKernelNamesOnlyTheUserOfALiveConnection() async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let listener = try await ServerBootstrap(group: loop).bind(host: "127.0.0.1", port: 0).get()
    let server = try #require(listener.localAddress)
    let channel = try await ClientBootstrap(group: loop).connect(to: server).get()
    let client = channel.localAddress
    #expect(LocalPeer(at: client, to: server) == .owner)
    // The kernel answers with the listener, which is no end of a connection.
    #expect(LocalPeer(at: server, to: try SocketAddress(ipAddress: "127.0.0.1", port: 9)) == .unknown)
    try await channel.close()
    #expect(LocalPeer(at: client, to: server) != .owner)
    try await listener.close()
  }

  @Test func aCallToLoopbackNeverCountsAsAnotherMachines() throws {
    let outer = try SocketAddress(ipAddress: "192.0.2.1", port: 49_153)
    #expect(LocalPeer(at: outer, to: try SocketAddress(ipAddress: "127.0.0.1", port: 9)) == .unknown)
    #expect(LocalPeer(at: outer, to: try SocketAddress(ipAddress: "192.0.2.2", port: 9)) == .remote)
  }

  @Test func loopbackIsKnownInEveryForm() throws {
    for (ip, isLoopback) in [
      ("127.0.0.1", true), ("127.9.9.9", true), ("::1", true), ("::ffff:127.0.0.1", true), ("10.0.0.127", false),
      ("::2", false), ("::ffff:10.0.0.1", false),
    ] {
      #expect(SocketRow.isLoopback(try SocketAddress(ipAddress: ip, port: 1)) == isLoopback, "\(ip)")
    }
  }
}
