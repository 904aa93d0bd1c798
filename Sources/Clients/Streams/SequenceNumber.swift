/// A stream record's number: up to 40 decimal digits, too many for an integer; in PostgreSQL a `numeric`.
package struct SequenceNumber: Hashable, Sendable, Comparable, CustomStringConvertible {
  static let digitsMax = 40
  package static let zero = SequenceNumber(digits: "0")

  /// Without leading zeros.
  private let digits: String

  private init(digits: String) { self.digits = digits }

  /// Nil where the text is no whole number of at most 40 digits.
  package init?(_ text: String) {
    guard !text.isEmpty, text.utf8.count <= Self.digitsMax, text.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else {
      return nil
    }
    let significant = text.utf8.drop { $0 == 0x30 }
    digits = significant.isEmpty ? "0" : String(Substring(significant))
  }

  package init(_ value: Int) { digits = String(max(value, 0)) }

  package static func < (left: SequenceNumber, right: SequenceNumber) -> Bool {
    let (leftCount, rightCount) = (left.digits.utf8.count, right.digits.utf8.count)
    return leftCount == rightCount ? left.digits < right.digits : leftCount < rightCount
  }

  package var description: String { digits }
}
