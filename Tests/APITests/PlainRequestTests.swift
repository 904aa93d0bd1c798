import Environment
import NIOCore
import NIOEmbedded
import NIOHTTP1
import Testing

@testable import DataAPI
@testable import HTTPServer

/// The general decoder is the model of the reader for plain requests.
@Suite struct PlainRequestTests {
  private static let usualLines: [String] = [
    "X-Amz-Target: DynamoDB_20120810.PutItem", "x-amz-date: 20260101T000000Z", "x-amz-date: 20260101T000001Z",
    "Accept-Encoding: identity", "Connection: Keep-Alive", "Authorization: A Credential=a/b, Signature=0", "a: b: c",
  ]
  private static let oddLines: [String] = [
    "Transfer-Encoding: chunked", "Content-Length: 1", "Content-Length: +1", "Content-Length : 1", "Host: localhost",
    "Connection: close", "Proxy-Connection: close", "Upgrade: h2c", "Expect: nothing", "a:b", "a: b ", "a:", "a:  b",
    " folded", "a: b\nc: d", "a: b\rc", "a: ü", "a_b: c", ": a", "Content-Length: 99999999999999999999",
  ]

  private func request(_ random: inout SeededRandom, oddOneIn odds: UInt64) -> [UInt8] {
    let body = String(repeating: "x", count: [0, 1, 20, 20, 1_000, 4_000][random.index(6)])
    var lines = [
      "Host: \(random.chance(1, in: 4 * odds) ? "elsewhere" : "localhost")", "Content-Length: \(body.count)",
    ]
    lines += Self.usualLines.filter { _ in random.chance(3, in: 4) }
    if random.chance(1, in: odds) {
      lines.insert(Self.oddLines[random.index(Self.oddLines.count)], at: random.index(lines.count))
    }
    return Array("POST / HTTP/1.1\r\n\(lines.joined(separator: "\r\n"))\r\n\r\n\(body)".utf8)
  }

  @Test func everyPlainHeadIsReadAsTheDecoderReadsIt() throws {
    var random = SeededRandom(seed: 1)
    var parser = PlainHeadParser(HTTPLimits())
    var plainCount = 0
    for _ in 0..<3_000 {
      var bytes = request(&random, oddOneIn: 4)
      if random.chance(1, in: 3) { bytes[random.index(min(bytes.count, 200))] = UInt8(random.index(256)) }
      guard let plain = bytes.withUnsafeBytes({ parser.parse($0) }) else { continue }
      plainCount += 1
      let channel = EmbeddedChannel(handler: ByteToMessageHandler(HTTPRequestDecoder()))
      let body = ByteBuffer(repeating: 0, count: plain.bodyBytes)
      try channel.writeInbound(ByteBuffer(bytes: bytes[..<plain.bytes] + Array(buffer: body)))
      var parts: [HTTPServerRequestPart] = []
      while let part = try channel.readInbound(as: HTTPServerRequestPart.self) { parts.append(part) }
      #expect(parts == [.head(plain.head)] + (plain.bodyBytes > 0 ? [.body(body)] : []) + [.end(nil)])
    }
    #expect((1_000..<2_500).contains(plainCount))
  }

  @Test func noBeginningOfAHeadIsPlain() {
    let head = Array("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n".utf8)
    var parser = PlainHeadParser(HTTPLimits())
    for end in head.indices {
      #expect(head.withUnsafeBytes { parser.parse($0) }?.bytes == head.count)
      #expect(head[..<end].withUnsafeBytes { parser.parse($0) } == nil)
    }
  }

  @Test func aConnectionAnswersTheSameWithAndWithoutTheDecoder() throws {
    var random = SeededRandom(seed: 2)
    for round in 0..<200 {
      var limits = HTTPLimits()
      if round % 4 == 0 { limits.bodyBytesMax = 1_000 }
      let (plain, model) = (try EmbeddedConnection(limits), try EmbeddedConnection(limits))
      // A head in two pieces gives the connection to the decoder.
      let first = Array("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n".utf8)
      _ = try model.exchange(Array(first[..<4]))
      #expect(try plain.exchange(first) == model.exchange(Array(first[4...])))
      var rest = (0..<8).flatMap { _ in request(&random, oddOneIn: 12) }[...]
      while !rest.isEmpty {
        let piece = Array(rest.prefix(1 + random.index(6_000)))
        rest = rest.dropFirst(piece.count)
        let expected = String(decoding: try model.exchange(piece), as: UTF8.self)
        #expect(String(decoding: try plain.exchange(piece), as: UTF8.self) == expected, "round \(round)")
        if expected.contains("connection: close") { break }
      }
      #expect(try plain.end() && model.end())
    }
  }

  @Test func shortAndLongAnswersKeepTheirOrderOnASocket() throws {
    let server = try EchoServer(HTTPLimits())
    defer { server.stop() }
    let client = try server.connect()
    var random = SeededRandom(seed: 3)
    let bodies = (0..<300).map { "\($0)" + String(repeating: "x", count: [0, 900, 2_500, 5_000][random.index(4)]) }
    for body in bodies {
      client.send("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)")
    }
    for body in bodies { #expect(client.readAnswer().hasSuffix("\r\n\r\n/ \(body)")) }
  }

  @Test func anEmptyLineAfterABodyBeginsNoRequest() throws {
    let connection = try EmbeddedConnection()
    let request = Array("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\na\r\n".utf8)
    _ = try connection.exchange(request)
    connection.clock.advance(milliseconds: HTTPLimits().headerTimeoutMs + 1)
    connection.loop.sweep()
    #expect(try connection.exchange(request).starts(with: "HTTP/1.1 200 ".utf8))
  }

  @Test func theLargestLengthsAreRefusedAtOnce() throws {
    let request = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: \(UInt64(1) << 63)\r\n\r\n"
    #expect(try EmbeddedConnection().exchange(Array(request.utf8)).starts(with: "HTTP/1.1 413 ".utf8))
  }

  @Test func aRequestIsNotLateWhileTheServerDoesNotRead() throws {
    var limits = HTTPLimits()
    limits.inFlightPerConnectionMax = 1
    let connection = try EmbeddedConnection(limits)
    _ = try connection.exchange(Array("GET /later HTTP/1.1\r\nHost: localhost\r\n\r\n".utf8))
    _ = try connection.exchange(Array("GET /next HTTP/1.1\r\n".utf8))
    connection.channel.read()
    connection.clock.advance(milliseconds: limits.headerTimeoutMs + 1)
    connection.loop.sweep()
    for (reply, answer) in connection.responder.held { reply.send(answer) }
    let answers = try connection.exchange(Array("Host: localhost\r\n\r\n".utf8))
    #expect(String(decoding: answers, as: UTF8.self).hasSuffix("/next "))
  }

  @Test func anOperationsPositionIsItsPlaceAmongAll() {
    #expect(OperationName.allCases.map(\.position) == Array(OperationName.allCases.indices))
  }
}

extension SeededRandom {
  mutating func index(_ count: Int) -> Int { Int(below(UInt64(count))) }
}
