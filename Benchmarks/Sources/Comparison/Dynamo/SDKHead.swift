internal import Client
internal import Environment
internal import Glibc
internal import NIOCore

/// The lines that an AWS SDK puts before a request. The signature and the invocation's id change with each request, and the
/// date with each second. The signature is random, because signing would only measure the driver.
struct SDKHead {
  private static let digits = Array("0123456789abcdef".utf8)

  private let endpoint: Endpoint
  private var random = SeededRandom(seed: .random(in: 0...UInt64.max))
  private var second = 0
  private var start = ""

  init(endpoint: Endpoint) { self.endpoint = endpoint }

  mutating func write(operation: String, bodyBytes: Int, into output: inout ByteBuffer) {
    if time(nil) != second { renewStart() }
    output.writeString(start)
    for _ in 0..<4 { writeDigits(16, into: &output) }
    output.writeStaticString("\r\namz-sdk-invocation-id: ")
    for count in [8, 4, 4, 4] {
      writeDigits(count, into: &output)
      output.writeStaticString("-")
    }
    writeDigits(12, into: &output)
    output.writeStaticString("\r\namz-sdk-request: attempt=1\r\nX-Amz-Target: DynamoDB_20120810.")
    output.writeString(operation)
    output.writeStaticString("\r\nContent-Length: ")
    output.writeString(String(bodyBytes))
    output.writeStaticString("\r\n\r\n")
  }

  private mutating func renewStart() {
    second = time(nil)
    var (parts, text) = (tm(), [UInt8](repeating: 0, count: 17))
    gmtime_r(&second, &parts)
    strftime(&text, text.count, "%Y%m%dT%H%M%SZ", &parts)
    let date = String(decoding: text.dropLast(), as: UTF8.self)
    start = """
      POST / HTTP/1.1\r
      Host: \(endpoint.authority)\r
      Accept-Encoding: identity\r
      Content-Type: application/x-amz-json-1.0\r
      User-Agent: gantry-compare/1.0 ua/2.1 os/linux md/arch#x86_64 lang/swift api/dynamodb cfg/retry-mode#standard\r
      X-Amz-Date: \(date)\r
      Authorization: AWS4-HMAC-SHA256 Credential=local/\(date.prefix(8))/us-east-1/dynamodb/aws4_request, \
      SignedHeaders=content-type;host;x-amz-date;x-amz-target, Signature=
      """
  }

  /// At most 16.
  private mutating func writeDigits(_ count: Int, into output: inout ByteBuffer) {
    let (bits, digits) = (random.next(), Self.digits)
    output.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { bytes in
      for place in 0..<count { bytes[place] = digits[Int(bits >> (4 * place) & 15)] }
      return count
    }
  }
}
