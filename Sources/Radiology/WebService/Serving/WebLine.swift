internal import Bytes
internal import Digests
internal import HTTPTypes
internal import HummingbirdCore
internal import NIOCore
internal import Synchronization

/// The bytes of one request and of its answer.
final class WebLine {
  /// A body of this size is held whatever other requests hold.
  static let smallBodyBytes = 64 << 10
  private static let heldBytesMax = 128 << 20
  private static let allHeldBytesMax = 256 << 20
  private static let allHeldBytes = Atomic(0)

  /// Nil for a chunked body.
  let bodyBytes: Int?
  let channel: any Channel
  private let wantsBody: Bool
  private var input: RequestBody.AsyncIterator?
  private var awaitsContinue: Bool
  /// The next piece is the last.
  private var held: [[UInt8]] = []
  /// A reader that asks again must not take a cut body for a whole one.
  private var isCut = false
  private var heldBytes = 0
  private var writer: ResponseWriter?
  private var output: (any ResponseBodyWriter)?
  private(set) var hasAnswered = false
  /// The client has gone away.
  private(set) var isBroken = false
  /// Any answer gets these.
  var headers = [
    "x-content-type-options": "nosniff", "cache-control": "no-store", "content-security-policy": "sandbox",
  ]

  init(_ request: Request, _ writer: consuming ResponseWriter, _ channel: any Channel) {
    self.channel = channel
    bodyBytes = request.headers[.transferEncoding] == nil ? Int(request.headers[.contentLength] ?? "0") : nil
    (input, wantsBody) = (request.body.makeAsyncIterator(), request.method != .head)
    awaitsContinue = request.headers[.expect]?.lowercased() == "100-continue"
    self.writer = consume writer
  }

  deinit { Self.allHeldBytes.subtract(heldBytes, ordering: .relaxed) }

  var port: Int { channel.localAddress?.port ?? 0 }

  func nextBytes() async throws -> [UInt8]? {
    if let piece = held.popLast() { return piece }
    do {
      if isCut { throw ChannelError.inputClosed }
      if awaitsContinue, let writer = writer.take() {
        try await writer.writeInformationalHead(.init(status: .continue))
        self.writer = consume writer
        awaitsContinue = false
      }
      if let buffer = try await input?.next() { return buffer.withUnsafeReadableBytes { Array($0) } }
    } catch {
      isCut = true
      throw WebError.invalid("The body does not have the announced length.")
    }
    input = nil
    return nil
  }

  /// Reads the whole body into memory, and returns its SHA-256.
  func holdBody() async throws -> String {
    var (hash, pieces) = (SHA256(), [[UInt8]]())
    try Self.check(held: bodyBytes ?? 0, of: 0)
    while let piece = try await nextBytes() {
      heldBytes += piece.count
      try Self.check(held: heldBytes, of: Self.allHeldBytes.add(piece.count, ordering: .relaxed).newValue)
      hash.update(piece)
      // Tiny chunks would take many times their size.
      if pieces.last?.count ?? .max < 4_096 { pieces[pieces.count - 1] += piece } else { pieces.append(piece) }
    }
    held = pieces.reversed()
    return hash.finalize().hexadecimal
  }

  private static func check(held: Int, of all: Int) throws {
    let advice = "Sign with x-amz-content-sha256: UNSIGNED-PAYLOAD, or send less at once."
    guard held <= heldBytesMax else {
      throw WebError(413, "ValidationException", "A signed body takes at most \(heldBytesMax >> 20) MiB. \(advice)")
    }
    guard all <= allHeldBytesMax || held <= smallBodyBytes else {
      throw WebError(429, "ThrottlingException", "Too many signed bodies are under way. \(advice)")
    }
  }

  func send(_ piece: [UInt8], of answer: WebAnswer) async throws {
    isBroken = true
    if let writer = writer.take() { output = try await writer.writeHead(begin(answer)) }
    try await output?.write(ByteBuffer(bytes: piece))
    isBroken = false
  }

  /// Ends the pieces, or sends a whole answer.
  func finish(_ answer: WebAnswer) async throws {
    isBroken = true
    if let output = output.take() { return try await output.finish(nil) }
    var (head, body) = (begin(answer), ByteBuffer())
    if case .whole(let bytes) = answer.body { body = ByteBuffer(bytes: bytes) }
    if answer.status != 204, answer.status != 304 { head.headerFields[.contentLength] = "\(body.readableBytes)" }
    guard let writer = writer.take() else { throw ChannelError.ioOnClosedChannel }
    try await writer.write(response: head, body: wantsBody ? ResponseBody(byteBuffer: body) : ResponseBody())
  }

  private func begin(_ answer: WebAnswer) -> HTTPResponse {
    hasAnswered = true
    var head = HTTPResponse(status: .init(code: answer.status))
    for (name, value) in headers.merging(answer.headers, uniquingKeysWith: { $1 }) {
      if let name = HTTPField.Name(name) { head.headerFields[name] = value }
    }
    // The next request would be taken for the missing body.
    if awaitsContinue { head.headerFields[.connection] = "close" }
    return head
  }
}
