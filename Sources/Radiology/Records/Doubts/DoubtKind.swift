/// Why a person must look at a chart. The gravest kinds come first. The raw values are stored.
package enum DoubtKind: String, SingleContent, CaseIterable, Sendable {
  case otherPerson = "OTHER_PERSON"
  case disputedIdentity = "DISPUTED_IDENTITY"

  case contrastAllergy = "CONTRAST_ALLERGY"
  case disputedOrder = "DISPUTED_ORDER"
  case severalSides = "SEVERAL_SIDES"
  case lostSide = "LOST_SIDE"
  case disputedPregnancy = "PREGNANCY"
  case incompleteList = "INCOMPLETE_LIST"
  case allergiesAfterMove = "ALLERGIES_AFTER_MOVE"
  case disputedDeath = "DISPUTED_DEATH"
  case unreadableMeasure = "UNREADABLE_MEASURE"
  case unknownPriority = "UNKNOWN_PRIORITY"
  case unknownModality = "UNKNOWN_MODALITY"
  case withoutImages = "WITHOUT_IMAGES"

  case disputedReport = "DISPUTED_REPORT"
  case unreadableReport = "UNREADABLE_REPORT"
  case unsharedText = "UNSHARED_TEXT"
  case otherProcedure = "OTHER_PROCEDURE"
  case reportOfCancelledOrder = "REPORT_OF_CANCELLED_ORDER"

  case noPrice = "NO_PRICE"
  case unpricedContrast = "UNPRICED_CONTRAST"
  case heldCharge = "HELD_CHARGE"
  case unbilledCharge = "UNBILLED_CHARGE"
  case billOfCancelledOrder = "BILL_OF_CANCELLED_ORDER"
  case billedOtherwise = "BILLED_OTHERWISE"
  case billedTwice = "BILLED_TWICE"
  case overpaid = "OVERPAID"
  case refunded = "REFUNDED"

  package enum Concern: Sendable {
    /// Whose examination it is.
    case identity
    /// What staff must know at the scanner.
    case care
    /// The report has a notice of its own for these.
    case report
    /// Worklist, PDF and FHIR leave these out.
    case bill
  }

  package var concern: Concern {
    switch self {
    case .otherPerson, .disputedIdentity: .identity
    case .contrastAllergy, .disputedOrder, .severalSides, .lostSide, .disputedPregnancy, .incompleteList,
      .allergiesAfterMove, .disputedDeath, .unreadableMeasure, .unknownPriority, .unknownModality, .withoutImages:
      .care
    case .disputedReport, .unreadableReport, .unsharedText, .otherProcedure, .reportOfCancelledOrder: .report
    case .noPrice, .unpricedContrast, .heldCharge, .unbilledCharge, .billOfCancelledOrder, .billedOtherwise,
      .billedTwice, .overpaid, .refunded:
      .bill
    }
  }

  /// The first sentence of the explanation, without its full stop.
  package var title: String { String(explanation.prefix { $0 != "." }) }

  /// It quotes no value, so it may be logged.
  package var explanation: String {
    switch self {
    case .otherPerson: "Check the patient. A message came with another name, date of birth or sex."
    case .disputedIdentity: "Check the patient's details. A message that may be older has changed them."
    case .contrastAllergy: "Contrast allergy. The order is with contrast, and the patient has such an allergy."
    case .disputedOrder: "Check the order. A message that may be outdated has changed it."
    case .severalSides: "Check the side. The order names different ones."
    case .lostSide: "Side missing. The order had one before its procedure changed."
    case .disputedPregnancy:
      "Ask about pregnancy. A message reported one, but the visit and its orders may not show it."
    case .incompleteList: "Allergies or diagnoses missing. A message had some that could not be stored."
    case .allergiesAfterMove:
      "Check allergies. An examination moved between two patients, but allergies and a death did not."
    case .disputedDeath: "Check whether the patient is alive. Messages disagree."
    case .unreadableMeasure: "Check weight and height. A message had an impossible value or no unit."
    case .unknownPriority: "Check the priority. The order came with an unknown one."
    case .unknownModality: "Check the modality. It is unknown, so the order may be on no scanner's worklist."
    case .withoutImages: "Check the images. The order is completed, but its images are not with it any more."
    case .disputedReport: "Compare the versions. Nothing proves which text of the report is the latest."
    case .unreadableReport: "Report without text. It is signed, but its text is missing or could not be read."
    case .unsharedText: "See the other reports. A text for another examination may cover this one too."
    case .otherProcedure: "Another procedure. The report and its order name different ones."
    case .reportOfCancelledOrder: "Order cancelled. The sender has cancelled the order, but not its report."
    case .noPrice: "No price. The examination is completed, and is not billed."
    case .unpricedContrast: "Contrast not billed. It has no price, or the images leave agent or volume unclear."
    case .heldCharge: "Charge held. It came for a cancelled order, and is not billed."
    case .unbilledCharge: "Charge not billed. It came in a message other than DFT."
    case .billOfCancelledOrder: "Cancelled but billed. The order has charges that nobody has credited."
    case .billedOtherwise: "Check the bill. A sender names another procedure or price than the bill or the order has."
    case .billedTwice: "Perhaps billed twice. A charge has the examination's amount under another code."
    case .overpaid: "Overpaid. Payments and credits exceed the order's charges."
    case .refunded: "Refunded. Charges are marked as paid, but a payment was taken back."
    }
  }

  /// What ``DoubtSettlement/Action/apply`` does. Nil if only a message can change the chart.
  package var remedy: String? {
    switch self {
    case .withoutImages: "reopens an order that only a scanner has completed, and credits it"
    case .noPrice: "bills the examination, by the price list or at a given amount"
    case .unpricedContrast: "bills the contrast, by the price list or at a given amount and code"
    case .heldCharge: "bills the charge"
    case .billOfCancelledOrder: "credits the order's charges"
    case .billedTwice: "credits the examination's own entry"
    default: nil
    }
  }
}
