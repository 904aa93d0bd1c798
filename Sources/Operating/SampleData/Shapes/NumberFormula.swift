/// What may follow a whole number in a placeholder: `/10%7+100:6` divides, takes the remainder, adds, and pads with zeros.
/// Each part is optional.
package struct NumberFormula: Sendable, Equatable {
  package static let operandMax = 1_000_000_000_000_000_000

  private var divisor = 1
  private var modulus: Int?
  package private(set) var offset = 0
  package private(set) var width = 1

  /// Nil if the text is anything else.
  package init?(_ text: Substring) {
    var rest = text
    func operand(after mark: Character, _ allowed: ClosedRange<Int>) -> Int? {
      let digits = rest.dropFirst().prefix(while: \.isNumber)
      guard rest.first == mark, let number = Int(digits), allowed.contains(number) else { return nil }
      rest = rest[digits.endIndex...]
      return number
    }
    divisor = operand(after: "/", 1...Int.max) ?? 1
    modulus = operand(after: "%", 1...Int.max)
    offset = operand(after: "+", 0...Self.operandMax) ?? -(operand(after: "-", 0...Self.operandMax) ?? 0)
    width = operand(after: ":", 1...ValuePattern.widthMax) ?? 1
    guard rest.isEmpty else { return nil }
  }

  package var onlyAdds: Bool { divisor == 1 && modulus == nil }

  package func apply(to number: Int) -> Int {
    let quotient = number / divisor
    return (modulus.map { quotient % $0 } ?? quotient) + offset
  }
}
