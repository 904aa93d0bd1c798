/// Follows a JSON text byte by byte, to find where an object ends without parsing it.
struct JSONBraces {
  private(set) var depth = 0
  private(set) var isInString = false
  private var isEscaped = false

  mutating func take(_ byte: UInt8) {
    if byte == UInt8(ascii: "\""), !isEscaped { isInString.toggle() }
    isEscaped = isInString && !isEscaped && byte == UInt8(ascii: "\\")
    if !isInString { depth += byte == UInt8(ascii: "{") ? 1 : byte == UInt8(ascii: "}") ? -1 : 0 }
  }
}
