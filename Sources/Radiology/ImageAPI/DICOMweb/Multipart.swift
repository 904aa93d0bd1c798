internal import Bytes
internal import DocumentKit
internal import ImageStore
internal import WebService

/// Cuts a body into its files (RFC 2046). It holds one file at a time.
struct MultipartReader {
  private static let blankLine = Array("\r\n\r\n".utf8)
  private static let headBytesMax = 16 << 10

  private let call: any WebCall
  private let delimiter: [UInt8]
  private let bytesMax: Int
  /// The first delimiter needs no line break before it.
  private var buffer = Array("\r\n".utf8)
  private var isAtEnd = false

  init(_ call: any WebCall, boundary: String, bytesMax: Int) async throws {
    (self.call, delimiter, self.bytesMax) = (call, Array("\r\n--\(boundary)".utf8), bytesMax)
    guard case .success = try await read() else {
      throw WebError.invalid("The body lacks the boundary that its Content-Type names.")
    }
  }

  mutating func next() async throws -> Result<[UInt8], ImageRefusal>? {
    while !isAtEnd, buffer.count < 2, let piece = try await call.nextBytes() { buffer += piece }
    if isAtEnd || buffer.starts(with: "--".utf8) { return nil }
    return try await read().flatMap { part in
      guard let end = part.position(of: Self.blankLine), end < Self.headBytesMax else {
        return .failure(ImageRefusal(.damaged, "the part has no blank line after its headers"))
      }
      return .success(Array(part[(end + Self.blankLine.count)...]))
    }
  }

  /// The bytes before the next delimiter.
  private mutating func read() async throws -> Result<[UInt8], ImageRefusal> {
    var (searched, isTooLarge) = (0, false)
    while true {
      if let end = buffer.position(of: delimiter, from: searched) {
        var part = Array(buffer[(end + delimiter.count)...])
        swap(&part, &buffer)
        part.removeLast(part.count - end)
        return isTooLarge ? .failure(.tooLarge(bytesMax: bytesMax)) : .success(part)
      }
      if isTooLarge || buffer.count > bytesMax + Self.headBytesMax {
        (buffer, isTooLarge) = (Array(buffer.suffix(delimiter.count)), true)
      }
      searched = max(0, buffer.count - delimiter.count)
      guard let piece = try await call.nextBytes() else { break }
      buffer += piece
    }
    isAtEnd = true
    return .failure(ImageRefusal(.damaged, "the body is cut: its closing boundary is missing"))
  }
}

struct BodyPart {
  let type: String
  let bytes: [UInt8]

  init(_ type: String, syntax: String, _ bytes: [UInt8]) {
    (self.type, self.bytes) = ("\(type); transfer-syntax=\(syntax)", bytes)
  }
}

extension WebAnswer {
  init(partsOf type: String, _ parts: @escaping ((BodyPart) async throws -> Void) async throws -> Void) {
    let boundary = DocumentContent.newID()
    self.init(type: "multipart/related; type=\"\(type)\"; boundary=\(boundary)") { write in
      try await parts {
        try await write(
          Array("--\(boundary)\r\nContent-Type: \($0.type)\r\nContent-Length: \($0.bytes.count)\r\n\r\n".utf8))
        try await write($0.bytes)
        try await write(Array("\r\n".utf8))
      }
      try await write(Array("--\(boundary)--\r\n".utf8))
    }
  }

  init(_ part: BodyPart) { self.init(type: part.type, part.bytes) }
}
