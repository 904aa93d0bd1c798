/// Text on its way to a terminal or a text log.
///
/// What others sent (an endpoint, a database, an item) may hold line breaks, which forge a line of a log, and control
/// characters, which change what a terminal shows or does. They are written as JSON writes them, `\n` or `\u001b`, so
/// that JSON which is printed keeps its meaning.
extension String {
  /// The text on one line.
  public var printable: String { escapingControls { _ in false } }

  /// The text with the line breaks and tabs that it has.
  public var printableLines: String { escapingControls { $0 == "\n" || $0 == "\t" } }

  private func escapingControls(except isKept: (Unicode.Scalar) -> Bool) -> String {
    guard unicodeScalars.contains(where: { $0.isControl && !isKept($0) }) else { return self }
    var result = ""
    for scalar in unicodeScalars {
      if scalar.isControl, !isKept(scalar) { result += scalar.escaped } else { result.unicodeScalars.append(scalar) }
    }
    return result
  }
}

extension Unicode.Scalar {
  /// Moves a cursor, starts a line, or turns the text around it.
  public var isControl: Bool {
    switch value {
    case 0..<0x20, 0x7F..<0xA0: true
    // Line and paragraph separator; marks that reverse the order of what follows.
    case 0x2028...0x202E, 0x2066...0x2069: true
    default: false
    }
  }

  /// As JSON writes it.
  public var escaped: String {
    switch self {
    case "\n": return "\\n"
    case "\r": return "\\r"
    case "\t": return "\\t"
    default:
      let digits = String(value, radix: 16)
      return "\\u" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }
  }
}
