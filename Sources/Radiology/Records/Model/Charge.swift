package import Items

/// An entry of the ledger: a charge, a credit, a payment or an adjustment. Gantry never changes its amount, code or date.
package typealias Charge = Entity<ChargeSchema>

package struct ChargeSchema: ChartSchema, ExaminationSchema {
  package static let kind = ChartKind.charge

  package let transactionId = TextAttribute("transactionId")
  /// Nil for a charge or a credit.
  package let entryKind = Attribute<PostingKind?>("entryKind")
  /// Negative for a credit or an adjustment, and 0 for a payment.
  package let chargeAmount = Attribute<Number?>("chargeAmount")
  /// Those of its procedure code, with blanks between them.
  package let modifiers = TextAttribute("modifiers")
  package let paymentStatus = TextAttribute("paymentStatus")
  /// Tells the FT1 segment that it comes from.
  package let posting = TextAttribute("posting")
  /// Whether the sender wrote a payment or an adjustment with a minus.
  let wasSentNegative = Attribute<Bool>("wasSentNegative")
  /// The id of the entry that Gantry has credited with this one.
  package let credits = TextAttribute("credits")
  /// A billing office adds these three. A payment has its amount in one of the last two.
  package let claimNumber = TextAttribute("claimNumber")
  package let insuranceAmount = Attribute<Number?>("insuranceAmount")
  package let patientResponsibility = Attribute<Number?>("patientResponsibility")

  package init() {}
}

/// The raw values are stored.
package enum PostingKind: String, SingleContent, Sendable {
  case payment = "PAYMENT"
  case adjustment = "ADJUSTMENT"
}

/// The values of `paymentStatus` that Gantry knows.
enum PaymentStatus {
  static let pending = "PENDING"
  static let submitted = "SUBMITTED"
  static let paid = "PAID"
  static let adjusted = "ADJUSTED"
}

/// What an entry says. An order keeps it to bill it again, and a doubt to bill it later.
typealias ChargeCopy = ListEntry<ChargeCopySchema>

struct ChargeCopySchema: EntrySchema {
  /// Of the entry that it was copied from.
  let transactionId = Charge.schema.transactionId
  let entryKind = TextAttribute("entryKind")
  let amount = TextAttribute("amount")
  let procedureCode = Charge.schema.procedureCode
  let modifiers = Charge.schema.modifiers
  let serviceDate = Charge.schema.serviceDate
  let posting = Charge.schema.posting
  /// Of the posting.
  let sender = TextAttribute("sender")
}

extension ChargeCopy {
  var number: Number? { try? Number(parsing: Array((self.amount ?? "").utf8)) }

  /// For a doubt.
  var summary: String { [self.procedureCode, self.modifiers, self.amount].compactMap(\.self).joined(separator: " ") }

  func hasService(of entry: Charge) -> Bool {
    entry.procedureCode == self.procedureCode && entry.modifiers == self.modifiers
  }

  func isSame(as entry: Charge) -> Bool { hasService(of: entry) && entry.chargeAmount == number }
}

typealias PostingLink = ListEntry<PostingLinkSchema>

struct PostingLinkSchema: EntrySchema {
  let posting = Charge.schema.posting
  let transactionId = Charge.schema.transactionId
  let sender = TextAttribute("sender")
}

/// The procedure and price for which an examination was last billed.
typealias BillBasis = ListEntry<BillBasisSchema>

struct BillBasisSchema: EntrySchema {
  let procedureCode = Charge.schema.procedureCode
  let price = TextAttribute("price")
}
