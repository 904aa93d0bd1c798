internal import CZlib
internal import NIOCore

/// Writes the head and body of an answer into one buffer.
struct AnswerEncoder {
  /// The extra headers of a CORS answer; empty in general.
  var headers: [(name: String, value: String)] = []
  var omitsBody = false
  /// How the client wants long bodies packed.
  var coding: ContentCoding?
  var closes = false
  /// HTTP/1.0 clients must be told that the connection stays open.
  var announcesKeepAlive = false

  /// The longest head without its content type and extra headers.
  private static let fixedBytesMax: Int = 288

  /// Returns the number of bytes that were appended.
  @discardableResult func encode(_ answer: HTTPAnswer, _ loop: HTTPLoop, into buffer: inout ByteBuffer) -> Int {
    var extra: String = ""
    for header in answer.headers { extra += "\r\n\(header.name): \(header.value)" }
    for header in headers { extra += "\r\n\(header.name): \(header.value)" }
    let bytesMax: Int = Self.fixedBytesMax + answer.contentType.utf8.count + extra.utf8.count + answer.body.count
    return buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: bytesMax) { (room: UnsafeMutableRawBufferPointer) in
      var text: ReservedText = ReservedText(room)
      writeUsualLines(answer, loop, to: &text)
      if !extra.isEmpty { text.add(string: extra) }
      if closes {
        text.add("\r\nconnection: close")
      } else if announcesKeepAlive {
        text.add("\r\nconnection: keep-alive")
      }
      text.add("\r\n\r\n")
      if !omitsBody { text.add(bytes: answer.body) }
      return text.count
    }
  }

  private func writeUsualLines(_ answer: HTTPAnswer, _ loop: HTTPLoop, to text: inout ReservedText) {
    text.add("HTTP/1.1 ")
    text.add(Self.statusLine(answer.status))
    text.add("\r\nserver: Gantry\r\ndate: ")
    text.add(bytes: loop.dateBytes())
    text.add("\r\ncontent-type: ")
    text.add(string: answer.contentType)
    text.add("\r\ncontent-length: ")
    text.add(number: UInt32(answer.body.count))
    guard answer.style == .amazon else { return }
    text.add("\r\nx-amzn-requestid: ")
    loop.writeRequestID(to: text.take(HTTPLoop.requestIDBytes))
    text.add("\r\nx-amz-crc32: ")
    text.add(number: Self.crc32(answer.body))
  }

  /// zlib's CRC-32, which is what `x-amz-crc32` holds.
  static func crc32(_ bytes: [UInt8]) -> UInt32 {
    bytes.withUnsafeBufferPointer { UInt32(truncatingIfNeeded: CZlib.crc32(0, $0.baseAddress, UInt32($0.count))) }
  }

  private static func statusLine(_ status: Int) -> StaticString {
    switch status {
    case 200: "200 OK"
    case 202: "202 Accepted"
    case 204: "204 No Content"
    case 400: "400 Bad Request"
    case 403: "403 Forbidden"
    case 404: "404 Not Found"
    case 405: "405 Method Not Allowed"
    case 408: "408 Request Timeout"
    case 409: "409 Conflict"
    case 413: "413 Payload Too Large"
    case 417: "417 Expectation Failed"
    case 500: "500 Internal Server Error"
    case 501: "501 Not Implemented"
    case 503: "503 Service Unavailable"
    default: fatalError("The HTTP status \(status) has no reason phrase here.")
    }
  }
}
