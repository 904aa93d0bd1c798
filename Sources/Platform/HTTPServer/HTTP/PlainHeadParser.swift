internal import Glibc
internal import NIOHTTP1

/// The head of a request as SDKs send it.
struct PlainHead {
  let head: HTTPRequestHead
  /// The length of the head, with its empty line.
  let bytes: Int
  let bodyBytes: Int
  let host: String
  /// How the client wants long answers packed.
  let coding: ContentCoding?
  /// The value of `X-Amz-Target`. Nil unless there is exactly one, and the request is as SDKs send it.
  let target: String?
}

/// Reads the heads of one connection that are *plain*: `POST / HTTP/1.1` with one `Host`, one `Content-Length`, lines of the
/// form `Name: value` in printable ASCII, and no header that changes how the connection goes on.
///
/// A client repeats most lines in each request. Such a line is compared with the last request's, and not read again.
struct PlainHeadParser {
  private enum Meaning {
    case host
    case length(Int)
    case coding(ContentCoding?)
    case target
    /// The body is packed, or has another type than SDKs give it.
    case unusualBody
    /// One of Gantry's own, which the responder has to see.
    case instruction
    case other
  }

  private struct Line {
    /// Where it is in `text`, with its line end.
    var place: Range<Int>
    let meaning: Meaning
  }

  private let bytesMax: Int
  private let fieldsMax: Int
  /// The last head, its lines after the first, and their names and values.
  private var text: [UInt8] = []
  private var lines: [Line] = []
  private var fields: [(String, String)] = []
  private var last: PlainHead?

  private static let firstLine: StaticString = "POST / HTTP/1.1\r\n"
  /// A connection keeps its last head, so long ones are left to the general decoder.
  private static let keptBytesMax: Int = 4 << 10

  init(_ limits: HTTPLimits) {
    bytesMax = min(limits.headerBlockBytesMax, Self.keptBytesMax)
    fieldsMax = limits.headerFieldsMax
  }

  /// Nil unless `input` begins with a whole plain head.
  mutating func parse(_ input: UnsafeRawBufferPointer) -> PlainHead? {
    if last != nil, repeats(text.indices, in: input, at: 0) { return last }
    last = nil
    if let end: Int = readLines(UnsafeRawBufferPointer(rebasing: input.prefix(bytesMax))) {
      text.removeAll(keepingCapacity: true)
      text.append(contentsOf: UnsafeRawBufferPointer(rebasing: input[..<end]))
      last = makeHead()
    }
    if last == nil { (text, lines, fields) = ([], [], []) }
    return last
  }

  private func repeats(_ place: Range<Int>, in input: UnsafeRawBufferPointer, at start: Int) -> Bool {
    start + place.count <= input.count
      && text.withUnsafeBytes {
        memcmp($0.baseAddress! + place.lowerBound, input.baseAddress! + start, place.count) == 0
      }
  }

  /// Returns where the head ends.
  private mutating func readLines(_ input: UnsafeRawBufferPointer) -> Int? {
    var (start, count): (Int, Int) = (Self.firstLine.utf8CodeUnitCount, 0)
    guard input.count >= start, memcmp(input.baseAddress!, Self.firstLine.utf8Start, start) == 0 else { return nil }
    while !Self.isLineEnd(input, at: start) {
      if count < lines.count, repeats(lines[count].place, in: input, at: start) {
        lines[count].place = start..<start + lines[count].place.count
      } else {
        guard count + 1 < fieldsMax, readLine(count, input, at: start) else { return nil }
      }
      (start, count) = (lines[count].place.upperBound, count + 1)
    }
    lines.removeLast(lines.count - count)
    fields.removeLast(fields.count - count)
    return start + 2
  }

  private mutating func readLine(_ number: Int, _ input: UnsafeRawBufferPointer, at start: Int) -> Bool {
    var colon: Int = start
    while colon < input.count, Self.isOfName(input[colon]) { colon += 1 }
    var end: Int = colon
    while end < input.count, input[end] &- 0x20 < 0x5F { end &+= 1 }
    let blank: UInt8 = UInt8(ascii: " ")
    guard colon > start, end > colon + 2, Self.isLineEnd(input, at: end), input[colon] == UInt8(ascii: ":"),
      input[colon + 1] == blank, input[colon + 2] != blank, input[end - 1] != blank
    else { return false }
    let name: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: input[start..<colon])
    let value: String = String(decoding: UnsafeRawBufferPointer(rebasing: input[colon + 2..<end]), as: UTF8.self)
    guard let meaning: Meaning = Self.meaning(of: name, value) else { return false }
    let line: Line = Line(place: start..<end + 2, meaning: meaning)
    let field: (String, String) = (String(decoding: name, as: UTF8.self), value)
    if number < lines.count {
      (lines[number], fields[number]) = (line, field)
    } else {
      lines.append(line)
      fields.append(field)
    }
    return true
  }

  /// Nil for a header that is not plain.
  private static func meaning(of name: UnsafeRawBufferPointer, _ value: String) -> Meaning? {
    func isNamed(_ other: StaticString) -> Bool {
      name.count == other.utf8CodeUnitCount && name.indices.allSatisfy { name[$0] | 0x20 == other.utf8Start[$0] }
    }
    if isNamed("host") { return .host }
    if isNamed("content-length") { return value.utf8.allSatisfy(isDigit) ? Int(value).map(Meaning.length) : nil }
    if isNamed("accept-encoding") { return .coding(ContentCoding.preferred(value)) }
    if isNamed("x-amz-target") { return .target }
    if isNamed("content-type") { return value == HTTPAnswer.jsonType ? .other : .unusualBody }
    if isNamed("content-encoding") { return .unusualBody }
    if isNamed("x-gantry-timing") { return .instruction }
    if isNamed("connection") { return value.lowercased() == "keep-alive" ? .other : nil }
    if isNamed("transfer-encoding") || isNamed("expect") || isNamed("upgrade") || isNamed("proxy-connection") {
      return nil
    }
    return .other
  }

  private func makeHead() -> PlainHead? {
    var (host, length, coding, hasCoding): (String?, Int?, ContentCoding?, Bool) = (nil, nil, nil, false)
    var (target, isUsual): (String?, Bool) = (nil, true)
    for number: Int in lines.indices {
      switch lines[number].meaning {
      case .host where host == nil: host = fields[number].1
      case .length(let bytes) where length == nil: length = bytes
      case .coding(let preferred) where !hasCoding: (coding, hasCoding) = (preferred, true)
      case .host, .length, .coding: return nil
      case .target where target == nil: target = fields[number].1
      case .target, .unusualBody, .instruction: isUsual = false
      case .other: break
      }
    }
    guard let host, let length else { return nil }
    let head: HTTPRequestHead = HTTPRequestHead(
      version: .http1_1, method: .POST, uri: "/", headers: HTTPHeaders(fields))
    return PlainHead(
      head: head, bytes: text.count, bodyBytes: length, host: host, coding: coding, target: isUsual ? target : nil)
  }

  private static func isLineEnd(_ input: UnsafeRawBufferPointer, at place: Int) -> Bool {
    place + 2 <= input.count && input[place] == UInt8(ascii: "\r") && input[place + 1] == UInt8(ascii: "\n")
  }

  private static func isOfName(_ byte: UInt8) -> Bool {
    (byte | 0x20) &- UInt8(ascii: "a") < 26 || isDigit(byte) || byte == UInt8(ascii: "-")
  }

  private static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }
}
