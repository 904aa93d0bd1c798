package import Environment
package import NIOCore
package import NIOHTTP1
internal import OS
internal import TLS

/// A request whose body has arrived whole.
package struct ReceivedRequest {
  package var head: HTTPRequestHead
  package var body: ByteBuffer
  /// When its last byte was read.
  package var receivedAt: Instant

  package var method: HTTPMethod { head.method }

  /// The path of the target. A target with scheme and host is taken as well (RFC 9112, section 3.2.2).
  package var path: Substring {
    var target = head.uri[...]
    if target.hasPrefix("http"), let scheme: String = ["http://", "https://"].first(where: { target.hasPrefix($0) }) {
      target = target.dropFirst(scheme.count).drop { $0 != "/" && $0 != "?" }
    }
    let path = target.prefix { $0 != "?" }
    return path.isEmpty ? "/" : path
  }

  /// The first value of a header, nil where there is none. `name` is compared without case.
  package func header(_ name: String) -> String? { head.headers.first(name: name) }
}

/// An answer, whole. HEAD answers carry the length of `body` but not its bytes.
package struct HTTPAnswer: Sendable {
  package enum Style: Sendable {
    case plain
    /// With the request id and the CRC-32 of the body that AWS clients look at.
    case amazon
  }

  package var status: Int
  var style: Style
  var contentType: String
  package var body: [UInt8]
  /// Ends the connection after this answer.
  var closes = false
  /// Closes the connection at once, and sends nothing.
  package var breaksConnection: Bool = false
  package var headers: [(name: String, value: String)] = []

  package init(
    status: Int = 200, style: Style = .plain, contentType: String = "text/plain; charset=utf-8", body: [UInt8] = []
  ) {
    self.status = status
    self.style = style
    self.contentType = contentType
    self.body = body
  }

  /// Marks an answer that was changed on purpose.
  package static let injectedHeader: String = "x-gantry-injected"

  /// An answer of the DynamoDB API.
  package init(status: Int, json: [UInt8]) {
    self.init(status: status, style: .amazon, contentType: HTTPAnswer.jsonType, body: json)
  }

  package init(status: Int, text: String) {
    self.init(status: status, body: Array(text.utf8))
  }

  package static let jsonType = "application/x-amz-json-1.0"
}

/// Where the answer to one request goes. Must be used once, on the connection's loop.
package struct HTTPReply {
  private enum Destination {
    case slot(HTTPConnection, UInt64)
    case stream(HTTP2Connection, Int32)
  }

  private let place: Destination

  init(connection: HTTPConnection, sequence: UInt64) { place = .slot(connection, sequence) }

  init(connection: HTTP2Connection, stream: Int32) { place = .stream(connection, stream) }

  private var context: ChannelHandlerContext? {
    switch place {
    case .slot(let connection, _): connection.context
    case .stream(let connection, _): connection.context
    }
  }

  /// The addresses of its connection; nil where that is gone.
  package var ends: (client: SocketAddress, server: SocketAddress)? {
    // The channel remembers them. Its context would ask the kernel each time.
    guard let client = context?.channel.remoteAddress, let server = context?.channel.localAddress else { return nil }
    return (client, server)
  }

  /// Whether the client's certificate is that of a member of the cluster; nil if it showed none.
  package var isToMember: Bool? { context.flatMap { MemberTLS.isMember(peerOf: $0.channel) } }

  /// Who has opened its connection. Only the connection's first question goes to the kernel.
  var peer: LocalPeer {
    switch place {
    case .slot(let connection, _): connection.peer
    case .stream(let connection, _): connection.peer
    }
  }

  package func send(_ answer: HTTPAnswer) {
    // A closed connection still takes the answer, to release what the request holds.
    if answer.breaksConnection { context?.close(promise: nil) }
    switch place {
    case .slot(let connection, let sequence): connection.answer(sequence, with: answer)
    case .stream(let connection, let id): connection.answer(id, with: answer)
    }
  }
}

/// Whoever answers the requests of a loop's connections.
package protocol HTTPResponder: AnyObject {
  func respond(to request: ReceivedRequest, reply: HTTPReply)
  /// Offers a call of the API without its other headers (``PlainHead/target``). False if the responder needs the whole request.
  func respondDirectly(to target: String, body: ByteBuffer, reply: HTTPReply) -> Bool
  /// What a connection answers without asking further when there is no room for a request.
  func overloadAnswer(to head: HTTPRequestHead) -> HTTPAnswer
  /// Whether the answer may be long.
  func mayAnswerAtLength(to head: HTTPRequestHead) -> Bool
  /// The answer to a request whose body is longer than allowed.
  func tooLargeAnswer() -> HTTPAnswer
}

extension HTTPResponder {
  package func respondDirectly(to target: String, body: ByteBuffer, reply: HTTPReply) -> Bool { false }
}
