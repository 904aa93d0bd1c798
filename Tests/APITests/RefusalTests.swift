import Glibc
import NIOCore
import NIOPosix
import Telemetry
import Testing

@testable import HTTPServer

/// What clients are told that are refused before anybody looks at their request.
@Suite(.serialized) struct RefusalTests {
  private static let long = String(repeating: "x", count: 17_000)

  @Test(
    "The reason is in the answer",
    arguments: [
      ("GET / HTTP/1.1\r\nHost: localhost\r\nX: \(long)\r\n\r\n", "400", "may have 16384 bytes and 64 fields"),
      ("GET /\(long) HTTP/1.1\r\nHost: localhost\r\n\r\n", "400", "may have 16384 bytes and 64 fields"),
      (
        "GET / HTTP/1.1\r\nHost: localhost\r\n" + (0..<70).map { "x\($0): y\r\n" }.joined() + "\r\n", "400",
        "may have 16384 bytes and 64 fields"
      ),
      ("BLAH\r\n\r\n", "400", "HTTP request is malformed: invalid HTTP method"),
      ("\u{16}\u{3}\u{1}\u{2}\u{0}\u{1}", "400", "TLS is not spoken on this port: begin the URL with http://"),
      (
        "GET / HTTP/1.1\r\nHost: dynamodb-local:8000\r\n\r\n", "403",
        "The host name 'dynamodb-local' is not served here. Add it to 'allowedHosts'"
      ),
    ])
  func reasons(_ request: String, _ status: String, _ reason: String) throws {
    let server = try EchoServer(HTTPLimits())
    defer { server.stop() }
    let client = try server.connect()
    client.send(request)
    let answer = client.readToEnd()
    #expect(answer.hasPrefix("HTTP/1.1 \(status) ") && answer.contains(reason), "\(answer)")
  }

  @Test("A connection beyond the limit is told so, in its own version of HTTP, and there is room again later")
  func surplus() throws {
    var limits = HTTPLimits()
    limits.connectionsMax = 32
    let server = try EchoServer(limits)
    defer { server.stop() }
    let request = "POST /x HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\nok"
    var clients = try (0..<32).map { _ in try server.connect() }
    for client in clients {
      client.send(request)
      #expect(client.readAnswer().hasPrefix("HTTP/1.1 200 "))
    }
    let one = try server.connect()
    one.send(request)
    let answer = one.readToEnd()
    #expect(answer.hasPrefix("HTTP/1.1 503 Service Unavailable\r\n"))
    #expect(
      answer.hasSuffix(
        "\r\n\r\nThis server has 32 open connections and takes no more: reuse connections, or try later.\n"))
    let two = try server.connect()
    two.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
    let frames = Array(two.readToEnd().utf8)
    #expect(frames.count > 26 && frames[3] == 4 && frames[12] == 7)
    #expect(String(decoding: frames, as: UTF8.self).hasSuffix("reuse connections, or try later."))
    #expect(server.fullCount == 1, "The log is told once.")

    clients.removeLast()
    while server.openConnections == 32 { sched_yield() }
    let late = try server.connect()
    late.send(request)
    #expect(late.readAnswer().hasPrefix("HTTP/1.1 200 "))
  }

  @Test("Beyond a share of the limit, surplus connections are closed without a word") func manySurplus() throws {
    var limits = HTTPLimits()
    limits.connectionsMax = 1
    let server = try EchoServer(limits)
    defer { server.stop() }
    let client = try server.connect()
    client.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
    #expect(client.readAnswer().hasPrefix("HTTP/1.1 200 "))
    // It says nothing yet, and has the one place.
    let silent = try server.connect()
    while server.fullCount == 0 { sched_yield() }
    #expect(try server.connect().readToEnd().isEmpty)
    withExtendedLifetime(silent) {}
  }

  @Test("Listed names are served, with or without a port") func hosts() {
    let policy = HostPolicy(allowedHosts: ["dynamodb-local", "Db.Example:8000", "fd00::2"])
    for host in ["dynamodb-local:8000", "DYNAMODB-LOCAL", "db.example", "[fd00::2]:8000"] {
      #expect(policy.allows(host, local: nil), "\(host)")
    }
    #expect(!policy.allows("evil.example", local: nil))
  }
}
