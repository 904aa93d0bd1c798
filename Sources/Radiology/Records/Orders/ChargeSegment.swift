internal import HL7
internal import Items

/// What an FT1 segment charges or credits.
struct ChargeSegment {
  let segment: HL7Segment
  /// Negative for a credit.
  let amount: Number
  let isCredit: Bool

  var procedure: HL7Value { segment[25].or(segment[7]) }
  var hasOtherAmount: HL7Fault { segment[11].fault(.duplicateKey, "this charge was billed with another amount") }
  var wasCredited: HL7Fault {
    segment[2].fault(.duplicateKey, "this charge was credited; to bill it again, give it a new id")
  }

  init(_ segment: HL7Segment) throws {
    self.segment = segment
    guard let sign = ["CG": 1, "CD": -1][segment[6][1].text ?? ""] else {
      throw segment[6].fault(.unknownValue, "the transaction type is neither CG nor CD")
    }
    let price = segment[11].or(segment[12])[1, 1]
    let (text, quantity) = (price.text ?? "", segment[10].text ?? "1")
    guard let cents = Self.cents(String(text.trimmingPrefix("-"))) else {
      throw price.fault(.dataType, "the charge is no amount such as 120.50")
    }
    guard let hundredths = segment[11].isEmpty ? Self.cents(String(quantity.trimmingPrefix("-"))) : 100,
      hundredths < 1_000_000, cents * hundredths % 100 == 0
    else { throw segment[10].fault(.dataType, "the quantity gives no amount in cents; send the total in FT1-11") }
    isCredit = sign < 0 || text.hasPrefix("-") || quantity.hasPrefix("-")
    guard let total = Self.amount(cents: cents * hundredths / 100 * (isCredit ? -1 : 1)) else {
      throw price.fault(.dataType, "the amount has more than eight digits before the point")
    }
    amount = total
  }

  /// Nil unless it fits the mirror's DECIMAL(10, 2).
  static func amount(_ text: String) -> Number? { cents(text).flatMap(amount(cents:)) }

  private static func amount(cents: Int) -> Number? {
    abs(cents) < 10_000_000_000 ? try? Number(parsing: Array("\(cents)E-2".utf8)) : nil
  }

  private static func cents(_ text: String) -> Int? {
    let whole = text.prefix { $0 != "." }
    let fraction = text.dropFirst(whole.count + 1)
    guard text.contains(where: \.isNumber), (whole + fraction).allSatisfy(\.isNumber), whole.count <= 8,
      fraction.dropFirst(2).allSatisfy({ $0 == "0" })
    else { return nil }
    return Int(whole + "\(fraction)00".prefix(2))
  }
}
