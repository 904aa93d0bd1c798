internal import HL7

/// What an FT1 segment charges, credits, pays or adjusts.
struct ChargeSegment {
  enum Kind {
    case charge, credit, payment, adjustment
  }

  /// HL7 table 0017. `CO` is a patient's co-payment.
  private static let kinds: [String: Kind] = [
    "CG": .charge, "CD": .credit, "PY": .payment, "CO": .payment, "AJ": .adjustment,
  ]
  /// With these modifiers a code is another service than the examination: its reading, a repeat, or a distinct one.
  private static let separateModifiers: Set<Substring> = ["26", "59", "76", "77", "XE", "XP", "XS", "XU"]

  let segment: HL7Segment
  let kind: Kind
  /// Without its sign.
  let amount: Money
  let isNegative: Bool
  /// Those of FT1-26, sorted, with blanks between them.
  let modifiers: String?

  var procedure: HL7Value { Self.procedure(in: segment) }

  static func procedure(in segment: HL7Segment) -> HL7Value { segment[25].or(segment[7]) }

  /// The total, or else the price of one unit.
  static func price(in segment: HL7Segment) -> HL7Value { segment[11].or(segment[12]) }

  /// Whether a payment names an insurance plan or an insurer's amount.
  var isFromInsurer: Bool { segment[6][1].text?.uppercased() != "CO" && !segment[14].or(segment[15]).isEmpty }

  var hasOtherAmount: HL7Fault { segment[11].fault(.duplicateKey, "this charge was billed with another amount") }

  var wasCredited: HL7Fault {
    segment[2].fault(.duplicateKey, "this charge was credited; to bill it again, give it a new id")
  }

  init(_ segment: HL7Segment) throws {
    self.segment = segment
    guard let stated = Self.kinds[segment[6][1].text?.uppercased() ?? ""] else {
      throw segment[6].fault(.unknownValue, "the transaction type is none of CG, CD, PY, CO and AJ")
    }
    let price = Self.price(in: segment)[1, 1]
    let text = price.text ?? ""
    let quantity = segment[10].text ?? "1"
    guard let unit = Money(text.trimmingPrefix("-")) else {
      let advice = segment[11].isEmpty && !text.isEmpty ? "; send the total in FT1-11" : ""
      throw price.fault(.dataType, "the charge is no amount such as 120.50\(advice)")
    }
    let count = segment[11].isEmpty ? Money(quantity.trimmingPrefix("-")) : Money("1")
    guard let total = count.flatMap({ unit.times($0, rounding: false) }) else {
      throw segment[10].fault(.dataType, "the quantity gives no amount in cents; send the total in FT1-11")
    }
    amount = total
    isNegative = text.hasPrefix("-") || quantity.hasPrefix("-")
    kind = stated == .charge && isNegative ? .credit : stated
    let codes = Set(segment[26].repetitions.compactMap { $0[1].text?.uppercased() })
    modifiers = codes.isEmpty ? nil : codes.sorted().joined(separator: " ")
  }

  /// Whether it charges for the examination with this code itself.
  func isExamination(_ code: String?) -> Bool {
    let namesCode = procedure[1].text == nil || [7, 25].contains { segment[$0][1].text == code }
    return namesCode && modifiers.map(Self.isSeparate) != true
  }

  static func isSeparate(_ modifiers: String) -> Bool {
    !separateModifiers.isDisjoint(with: modifiers.split(separator: " "))
  }

  /// With its order and its turn, this tells it from other segments. Entries keep the digest, so it must not change.
  func identity(in message: String) -> [String] {
    let word = kind == .payment || kind == .adjustment ? "\(kind) \(isNegative)" : "\(kind == .credit)"
    return [segment[2][1].text ?? message, procedure[1].text ?? "", word]
  }
}
