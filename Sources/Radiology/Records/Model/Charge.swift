package import Items

/// An entry of the bill. Once it is written, it belongs to the billing office.
package typealias Charge = Entity<ChargeSchema>

package struct ChargeSchema: ChartSchema, ExaminationSchema {
  package static let kind = ChartKind.charge

  package let transactionId = TextAttribute("transactionId")
  package let chargeAmount = Attribute<Number?>("chargeAmount")
  package let paymentStatus = TextAttribute("paymentStatus")
  /// Tells the FT1 segment that it comes from.
  package let posting = TextAttribute("posting")
  /// A billing office adds these three.
  package let claimNumber = TextAttribute("claimNumber")
  package let insuranceAmount = Attribute<Number?>("insuranceAmount")
  package let patientResponsibility = Attribute<Number?>("patientResponsibility")

  package init() {}
}
