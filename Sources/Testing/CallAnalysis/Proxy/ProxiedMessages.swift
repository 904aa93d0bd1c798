internal import CZlib
internal import HTTPServer
internal import NIOCore
internal import NIOHTTP1

/// A whole request.
struct ProxiedRequest {
  var head: HTTPRequestHead
  var body: [UInt8] = []

  /// The access key and the region in `Credential=KEY/DATE/REGION/SERVICE/aws4_request`. The key may hold slashes.
  var scope: (accessKey: String, region: String)? {
    let fields: [Substring] = (head.headers.first(name: "authorization") ?? "").split { $0 == " " || $0 == "," }
    guard let credential = fields.first(where: { $0.hasPrefix("Credential=") }) else { return nil }
    let parts: [Substring] = credential.dropFirst("Credential=".count).split(separator: "/")
    guard parts.count >= 5 else { return nil }
    return (parts.dropLast(4).joined(separator: "/"), String(parts[parts.count - 3]))
  }

  /// Whether a program on this machine calls another service than DynamoDB. A web page or a proxy's client does not.
  var isForeignCall: Bool {
    let host = (head.headers.first(name: "host") ?? "").prefix { $0 != ":" }
    return ["127.0.0.1", "localhost"].contains(host) && head.uri.hasPrefix("/")
      && !head.headers.contains(name: "origin") && !isForDynamoDB
  }

  private var isForDynamoDB: Bool { head.headers.first(name: "x-amz-target")?.hasPrefix("DynamoDB") == true }

  /// A call of DynamoDB with its body as plain JSON. One that cannot be unpacked stays, and the cluster refuses it.
  var unpacked: ProxiedRequest {
    guard isForDynamoDB, let header = head.headers.first(name: "content-encoding") else { return self }
    var plain = self
    plain.head.headers.remove(name: "content-encoding")
    do {
      guard let coding = try ContentCoding.named(by: header) else { return plain }
      plain.body = [UInt8](
        buffer: try coding.unpack(ByteBuffer(bytes: body), bytesMax: ApplicationLimits.requestBytesMax))
      return plain
    } catch { return self }
  }

  /// A request of the proxy itself. Errors on demand leave it alone.
  static func own(_ method: HTTPMethod, _ path: String, body: [UInt8] = []) -> ProxiedRequest {
    let headers: HTTPHeaders = ["host": "localhost", "x-gantry-errors": "off"]
    return ProxiedRequest(
      head: HTTPRequestHead(version: .http1_1, method: method, uri: path, headers: headers), body: body)
  }
}

/// A whole answer.
struct ProxiedAnswer {
  var head: HTTPResponseHead
  var body: [UInt8] = []

  /// An error of the proxy itself, in the form of the service.
  static func error(_ status: HTTPResponseStatus, _ type: StaticString, _ message: StaticString) -> ProxiedAnswer {
    let headers: HTTPHeaders = ["content-type": "application/x-amz-json-1.0", "connection": "close"]
    var answer: ProxiedAnswer = ProxiedAnswer(
      head: HTTPResponseHead(version: .http1_1, status: status, headers: headers))
    answer.replaceBody(
      Array("{\"__type\":\"com.amazonaws.dynamodb.v20120810#\(type)\",\"message\":\"\(message)\"}".utf8))
    return answer
  }

  mutating func replaceBody(_ bytes: [UInt8]) {
    body = bytes
    head.headers.replaceOrAdd(name: "content-length", value: "\(bytes.count)")
    head.headers.replaceOrAdd(name: "x-amz-crc32", value: "\(crc32(0, bytes, UInt32(bytes.count)))")
  }
}

enum UpstreamResult {
  case answered(ProxiedAnswer)
  /// No byte left the proxy. Only then may the request go elsewhere.
  case unsent
  /// The request may have taken effect.
  case broken

  var answer: ProxiedAnswer? { if case .answered(let answer) = self { answer } else { nil } }
}
