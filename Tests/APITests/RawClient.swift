import Glibc
import Testing

/// A blocking TCP client that sends exactly what it is told.
final class RawClient {
  private let descriptor: Int32
  private var buffer: [UInt8] = []

  /// - Parameter isSixth: dials `::1` instead of `127.0.0.1`.
  init(port: Int, isSixth: Bool = false) throws {
    descriptor = socket(isSixth ? AF_INET6 : AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    try #require(descriptor >= 0)
    var one: Int32 = 1
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &one, 4)
    // A test that waits for bytes that never come fails instead of hanging.
    var patience = timeval(tv_sec: 120, tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &patience, socklen_t(MemoryLayout<timeval>.size))
    try #require(Self.with(port, isSixth) { connect(descriptor, $0, $1) } == 0)
  }

  static let hasSixth: Bool = {
    let descriptor = socket(AF_INET6, Int32(SOCK_STREAM.rawValue), 0)
    defer { close(descriptor) }
    return with(0, true) { bind(descriptor, $0, $1) } == 0
  }()

  private static func with(
    _ port: Int, _ isSixth: Bool, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Int32
  ) -> Int32 {
    var found: UnsafeMutablePointer<addrinfo>?
    defer { if let found { freeaddrinfo(found) } }
    guard getaddrinfo(isSixth ? "::1" : "127.0.0.1", "\(port)", nil, &found) == 0, let found else { return -1 }
    return body(found.pointee.ai_addr, found.pointee.ai_addrlen)
  }

  deinit { close(descriptor) }

  /// Returns the number of bytes sent.
  @discardableResult func send(_ text: String) -> Int {
    let bytes = Array(text.utf8)
    let sent = Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    #expect(sent == bytes.count)
    return sent
  }

  func send(bytes: [UInt8]) {
    let sent = Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    #expect(sent == bytes.count)
  }

  /// Fewer where the connection ends before.
  func read(exactly count: Int) -> [UInt8] {
    while buffer.count < count, fill() {}
    let taken = Array(buffer.prefix(count))
    buffer.removeFirst(taken.count)
    return taken
  }

  func closeWriting() { shutdown(descriptor, Int32(SHUT_WR)) }

  private func fill() -> Bool {
    var chunk = [UInt8](repeating: 0, count: 65_536)
    let count = recv(descriptor, &chunk, chunk.count, 0)
    guard count > 0 else { return false }
    buffer += chunk[..<count]
    return true
  }

  func readToEnd() -> String {
    while fill() {}
    defer { buffer = [] }
    return String(decoding: buffer, as: UTF8.self)
  }

  /// Everything up to the end of the first `mark`.
  func read(upTo mark: String) -> String {
    while true {
      let text = String(decoding: buffer, as: UTF8.self)
      if let end = text.utf8.firstRange(of: mark.utf8)?.upperBound {
        let taken = String(text[..<end])
        buffer.removeFirst(taken.utf8.count)
        return taken
      }
      guard fill() else { return text }
    }
  }

  /// One answer by its content length.
  func readAnswer() -> String {
    let head = read(upTo: "\r\n\r\n")
    let length = head.components(of: "content-length: ").dropFirst().first.flatMap { rest in
      Int(String(decoding: rest.utf8.prefix { $0 != 13 }, as: UTF8.self))
    }
    while buffer.count < length ?? 0, fill() {}
    let body = buffer.prefix(length ?? 0)
    buffer.removeFirst(body.count)
    return head + String(decoding: body, as: UTF8.self)
  }
}

extension String {
  /// Split at every occurrence of `mark`, by bytes: a CR and LF are one character to `String`.
  func components(of mark: String) -> [String] {
    var parts: [String] = []
    var rest = Array(utf8)[...]
    let mark = Array(mark.utf8)
    while let range = rest.firstRange(of: mark) {
      parts.append(String(decoding: rest[..<range.lowerBound], as: UTF8.self))
      rest = rest[range.upperBound...]
    }
    parts.append(String(decoding: rest, as: UTF8.self))
    return parts
  }
}
