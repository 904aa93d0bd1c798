/// A program's output without colours and other control characters, which XML cannot hold even when they are escaped.
package enum PrintableText {
  package static func of(_ text: String) -> String {
    var printable = ""
    var rest = text.unicodeScalars[...]
    while let scalar = rest.popFirst() {
      switch scalar.value {
      case 0x1B where rest.first == "[":
        rest = rest.dropFirst().drop { (0x20...0x3F).contains($0.value) }.dropFirst()
      case 0x0D: if rest.first != "\n" { printable += "\n" }
      case 0...0x08, 0x0B...0x1F, 0x7F...0x9F, 0xFFFE, 0xFFFF: printable += "\u{FFFD}"
      default: printable.unicodeScalars.append(scalar)
      }
    }
    return printable
  }
}
