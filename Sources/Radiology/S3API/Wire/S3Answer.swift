internal import DocumentStore
internal import HTTPTypes
internal import HummingbirdCore
internal import NIOCore

struct S3Answer: Sendable {
  var status = 200
  /// With names in lower case.
  var headers: [String: String] = [:]
  private var start = ByteBuffer()
  private var rest: DocumentReader?

  init(_ status: Int = 200, headers: [String: String] = [:]) { (self.status, self.headers) = (status, headers) }

  init(_ xml: XMLTree, headers: [String: String] = [:]) { self.init(xml: xml.document, headers: headers) }

  init(xml: String, headers: [String: String]) {
    (self.headers, start) = (headers, ByteBuffer(string: xml))
    self.headers["content-type"] = "application/xml"
  }

  init(_ error: S3Error) {
    self.init(error.xml)
    status = error.status
  }

  /// Reads the first chunk at once, so that a failing tier gets an error answer. A later failure can only cut the answer.
  mutating func stream(_ reader: DocumentReader) async throws {
    rest = reader
    start = ByteBuffer(bytes: try await rest?.next() ?? [])
  }

  func send(by writer: consuming ResponseWriter, hasBody: Bool) async throws {
    var head = HTTPResponse(status: .init(code: status))
    if status != 204, status != 304 { head.headerFields[.contentLength] = "\(start.readableBytes)" }
    for (name, value) in headers { if let name = HTTPField.Name(name) { head.headerFields[name] = value } }
    // Somebody else wrote this document. It must run no script that could read the others.
    head.headerFields[.xContentTypeOptions] = "nosniff"
    if headers["content-type"] != "application/pdf" { head.headerFields[.contentSecurityPolicy] = "sandbox" }
    guard hasBody, start.readableBytes > 0 else { return try await writer.writeResponse(head) }
    guard var rest, rest.bytesLeft > 0 else {
      return try await writer.write(response: head, body: ResponseBody(byteBuffer: start))
    }
    var body = try await writer.writeHead(head)
    try await body.write(start)
    while let bytes = try await rest.next() { try await body.write(ByteBuffer(bytes: bytes)) }
    try await body.finish(nil)
  }
}
