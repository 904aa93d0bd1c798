/// A text with placeholders in braces, such as `ORDER#{number%10:2}`:
///
/// | placeholder | stands for |
/// | --- | --- |
/// | `{number}` | the item's number, from 0 |
/// | `{number/10}`, `{number%10}`, `{number/10%7}` | the number divided by ten, without the rest; the rest; both |
/// | `{number:6}` | the same with zeros before it, for six digits |
/// | `{digits:8}`, `{letters:8}` | eight random digits; eight random letters and digits |
/// | `{status}` | the value of the attribute `status`, which is listed before |
struct ValuePattern: Sendable, Equatable {
  enum Part: Sendable, Equatable {
    case literal(String)
    case number(NumberFormula)
    case digits(Int)
    case letters(Int)
    case attribute(String)
  }

  static let help =
    "{number} is the item's number, from 0; {number/10} and {number%10} are quotient and remainder; {number:6} has "
    + "six digits; {digits:8} and {letters:8} are random; {NAME} is the value of an attribute listed before"

  static let widthMax = 64

  var parts: [Part]

  var references: [String] {
    parts.compactMap { part in
      guard case .attribute(let name) = part else { return nil }
      return name
    }
  }

  /// Whether it always gives a number of at most 38 digits.
  var isNumeric: Bool {
    var digits = 0
    for part in parts {
      switch part {
      case .literal(let text):
        guard text.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) else { return false }
        digits += text.utf8.count
      case .number(let formula): digits += max(formula.width, 19)
      case .digits(let count): digits += count
      case .letters, .attribute: return false
      }
    }
    return (1...38).contains(digits)
  }

  /// Why a text is no pattern.
  struct Fault: Error, Equatable {
    var message: String
  }

  /// - Parameter known: the attributes that it may refer to.
  init(parsing text: String, known: [String]) throws(Fault) {
    parts = []
    var rest = text[...]
    while let open = rest.firstIndex(of: "{") {
      if open > rest.startIndex { parts.append(.literal(String(rest[..<open]))) }
      guard let close = rest[open...].firstIndex(of: "}") else { throw Fault(message: "has a '{' without its '}'") }
      parts.append(try Self.placeholder(rest[rest.index(after: open)..<close], known))
      rest = rest[rest.index(after: close)...]
    }
    if !rest.isEmpty { parts.append(.literal(String(rest))) }
  }

  private static func placeholder(_ text: Substring, _ known: [String]) throws(Fault) -> Part {
    let (subject, argument) = split(text, at: ":")
    let width = argument.flatMap { Int($0) }.flatMap { (1...widthMax).contains($0) ? $0 : nil }
    switch subject {
    case "digits", "letters":
      guard let width else {
        throw Fault(message: "has '{\(text)}', which takes a length from 1 to \(widthMax): {\(subject):8}")
      }
      return subject == "digits" ? .digits(width) : .letters(width)
    case _ where subject.hasPrefix("number"):
      if let formula = NumberFormula(text.dropFirst("number".count)), formula.offset >= 0 { return .number(formula) }
    default: break
    }
    guard known.contains(String(text)) else {
      let names = known.isEmpty ? "none" : known.joined(separator: ", ")
      throw Fault(message: "has '{\(text)}', which is unknown: \(help) (here: \(names))")
    }
    return .attribute(String(text))
  }

  private static func split(_ text: Substring, at mark: Character) -> (Substring, Substring?) {
    guard let place = text.firstIndex(of: mark) else { return (text, nil) }
    return (text[..<place], text[text.index(after: place)...])
  }
}
