/// A control line from a server of NATS.
struct NATSLine {
  enum Kind {
    /// `MSG subject sid [reply] bytes`, or `HMSG subject sid [reply] header-bytes bytes`. The number ends the subject.
    case message(number: Int, headerBytes: Int, totalBytes: Int)
    case ping
    /// `-ERR`, or a line that cannot be read.
    case error
    /// `INFO`, `PONG` and `+OK`.
    case other
  }

  var kind: Kind
  /// With its line end.
  var length: Int

  /// Nil until the bytes hold a whole line.
  init?(_ bytes: UnsafeRawBufferPointer) {
    guard let end = bytes.firstIndex(of: UInt8(ascii: "\n")) else { return nil }
    length = end + 1
    let words: [Slice<UnsafeRawBufferPointer>] = bytes[..<end].dropLast().split(separator: UInt8(ascii: " "))
    switch String(decoding: words.first ?? bytes[..<0], as: UTF8.self) {
    case "MSG": kind = Self.message(words, hasHeaders: false)
    case "HMSG": kind = Self.message(words, hasHeaders: true)
    case "PING": kind = .ping
    case "INFO", "PONG", "+OK": kind = .other
    default: kind = .error
    }
  }

  private static func message(_ words: [Slice<UnsafeRawBufferPointer>], hasHeaders: Bool) -> Kind {
    guard words.count >= 4, let dot = words[1].lastIndex(of: UInt8(ascii: ".")),
      let number = integer(words[1][(dot + 1)...]), let total = integer(words[words.count - 1]),
      let headers = hasHeaders ? integer(words[words.count - 2]) : 0
    else { return .error }
    return .message(number: number, headerBytes: headers, totalBytes: total)
  }

  private static func integer(_ digits: Slice<UnsafeRawBufferPointer>) -> Int? {
    Int(String(decoding: digits, as: UTF8.self)).flatMap { $0 >= 0 ? $0 : nil }
  }
}
