package import Items

/// An entry of the bill.
package typealias Charge = Entity<ChargeSchema>

package struct ChargeSchema: ChartSchema, ExaminationSchema {
  package static let kind = ChartKind.charge

  package let transactionId = TextAttribute("transactionId")
  package let chargeAmount = Attribute<Number?>("chargeAmount")
  package let paymentStatus = TextAttribute("paymentStatus")
  /// Tells the FT1 segment that it comes from.
  package let posting = TextAttribute("posting")
  /// The id of the entry that Gantry has credited with this one.
  package let credits = TextAttribute("credits")
  /// A billing office adds these three.
  package let claimNumber = TextAttribute("claimNumber")
  package let insuranceAmount = Attribute<Number?>("insuranceAmount")
  package let patientResponsibility = Attribute<Number?>("patientResponsibility")

  package init() {}
}

extension Charge {
  static let pending = "PENDING"

  /// Whether the billing office has not begun with it. Only such an entry may change.
  var isUntouched: Bool {
    self.paymentStatus == Self.pending && !has(\.claimNumber) && !has(\.insuranceAmount)
      && !has(\.patientResponsibility)
  }
}
