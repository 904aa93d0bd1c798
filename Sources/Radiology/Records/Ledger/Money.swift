internal import Items
internal import OS

/// An amount in the ledger's one currency. It fits the mirror's DECIMAL(10, 2).
package struct Money: Hashable, Sendable, CustomStringConvertible {
  private static let wholeDigitsMax = 8
  private static let centsMax = 9_999_999_999

  let cents: Int

  init?(cents: Int) {
    guard abs(cents) <= Self.centsMax else { return nil }
    self.cents = cents
  }

  /// Reads `120.50`, without a sign.
  init?(_ text: some StringProtocol) {
    let whole = text.prefix { $0 != "." }
    let fraction = text.dropFirst(whole.count + 1)
    guard text.contains(where: \.isNumber), "\(whole)\(fraction)".allSatisfy(\.isNumber),
      whole.count <= Self.wholeDigitsMax, fraction.dropFirst(2).allSatisfy({ $0 == "0" }),
      let cents = Int("\(whole)\("\(fraction)00".prefix(2))")
    else { return nil }
    self.cents = cents
  }

  /// Reads what a person has typed: `120,50` or `$1,200.50`. `1,200` and `1.200` have two meanings, and are refused.
  package init(typed text: String) throws {
    var bare = text.replacing(/^[$€£]\s?|\s?[$€£]$/, with: "")
    let centsLength = ".00".count
    let hasThousands = bare.wholeMatch(of: /\d{1,3}(?:,\d{3})+\.\d\d|\d{1,3}(?:\.\d{3})+,\d\d/) != nil
    if hasThousands { bare = "\(bare.dropLast(centsLength).filter(\.isNumber))\(bare.suffix(centsLength))" }
    let pointed = bare.replacing(",", with: ".")
    guard pointed.drop(while: { $0 != "." }).count <= centsLength, let money = Money(pointed) else {
      throw CommandError("an amount looks like 1200.50: it has no sign and at most two decimals")
    }
    self = money
  }

  /// Nil if another application has written a fraction of a cent.
  init?(_ number: Number) {
    guard let size = Money(number.description.trimmingPrefix("-")) else { return nil }
    self = number.isNegative ? -size : size
  }

  private init(unchecked cents: Int) { self.cents = cents }

  static prefix func - (money: Money) -> Money { Money(unchecked: -money.cents) }

  /// Nil if the product is too large, or is no whole number of cents and may not be rounded.
  func times(_ quantity: Money, rounding: Bool) -> Money? {
    let (product, overflows) = cents.multipliedReportingOverflow(by: quantity.cents)
    guard !overflows, rounding || product % 100 == 0 else { return nil }
    return Money(cents: product / 100 + (product % 100 >= 50 ? 1 : 0))
  }

  var number: Number? { try? Number(parsing: Array(description.utf8)) }

  /// `120.50`.
  package var description: String {
    "\(cents < 0 ? "-" : "")\(abs(cents) / 100).\(String(100 + abs(cents) % 100).dropFirst())"
  }
}
