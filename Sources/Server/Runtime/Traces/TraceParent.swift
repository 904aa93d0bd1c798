/// A `traceparent` header that asks for a trace (W3C Trace Context, section 3.2).
struct TraceParent: Equatable {
  /// 32 hexadecimal digits.
  let trace: String
  /// 16 hexadecimal digits: the caller's span.
  let span: String

  /// Nil if the header is malformed or the caller has not sampled the request. Later versions may append fields.
  init?(_ header: String) {
    let fields: [Substring] = header.split(separator: "-", maxSplits: 4, omittingEmptySubsequences: false)
    guard fields.prefix(4).map(\.utf8.count) == [2, 32, 16, 2], fields.prefix(4).allSatisfy(Self.isHexadecimal),
      fields[0] != "ff", fields[0] != "00" || fields.count == 4,
      fields[1...2].allSatisfy({ $0.contains { $0 != "0" } }), let flags: UInt8 = UInt8(fields[3], radix: 16),
      flags & Self.sampled != 0
    else { return nil }
    (trace, span) = (String(fields[1]), String(fields[2]))
  }

  private static let sampled: UInt8 = 1

  private static func isHexadecimal(_ field: Substring) -> Bool {
    field.utf8.allSatisfy { (0x30...0x39).contains($0) || (0x61...0x66).contains($0) }
  }
}
