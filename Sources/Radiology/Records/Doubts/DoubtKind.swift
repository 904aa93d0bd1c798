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
  case alreadyScanned = "ALREADY_SCANNED"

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
  case contrastBilledTwice = "CONTRAST_BILLED_TWICE"
  case sentTwice = "SENT_TWICE"
  case creditWithoutCharge = "CREDIT_WITHOUT_CHARGE"
  case overpaid = "OVERPAID"
  case refunded = "REFUNDED"

  package enum Concern: CaseIterable, Sendable {
    /// Whose examination it is.
    case identity
    /// What staff must know at the scanner.
    case care
    /// The report has a notice of its own for these.
    case report
    /// Worklist, PDF and FHIR leave these out.
    case bill

    static let atScanner: [Concern] = [.identity, .care]
  }

  /// Those of the kinds that have one of the concerns: each once, the gravest first.
  package static func ranked(_ kinds: [DoubtKind], about concerns: [Concern] = Concern.allCases) -> [DoubtKind] {
    kinds.isEmpty ? [] : allCases.filter { kinds.contains($0) && concerns.contains($0.concern) }
  }

  package var concern: Concern {
    switch self {
    case .otherPerson, .disputedIdentity: .identity
    case .contrastAllergy, .disputedOrder, .severalSides, .lostSide, .disputedPregnancy, .incompleteList,
      .allergiesAfterMove, .disputedDeath, .unreadableMeasure, .unknownPriority, .unknownModality, .withoutImages,
      .alreadyScanned:
      .care
    case .disputedReport, .unreadableReport, .unsharedText, .otherProcedure, .reportOfCancelledOrder: .report
    case .noPrice, .unpricedContrast, .heldCharge, .unbilledCharge, .billOfCancelledOrder, .billedOtherwise,
      .billedTwice, .contrastBilledTwice, .sentTwice, .creditWithoutCharge, .overpaid, .refunded:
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
      "Check allergies. They, or a death, may be another patient's: an examination has moved, or came with another name."
    case .disputedDeath: "Check whether the patient is alive. Messages disagree."
    case .unreadableMeasure: "Check weight and height. A message had an impossible value or no unit."
    case .unknownPriority: "Check the priority. The order came with an unknown one."
    case .unknownModality: "Check the modality. It is unknown, so the order may be on no scanner's worklist."
    case .withoutImages: "Check the images. The order is completed, but its images are not with it any more."
    case .alreadyScanned: "Perhaps done already. The order has images that a scanner completed under another order."
    case .disputedReport: "Compare the versions. Nothing proves which text of the report is the latest."
    case .unreadableReport: "Report without text. It is signed, but its text is missing or could not be read."
    case .unsharedText: "See the other reports. A text for another examination may cover this one too."
    case .otherProcedure: "Another procedure. The report and its order name different ones."
    case .reportOfCancelledOrder: "Order cancelled. The sender has cancelled the order, but not its report."
    case .noPrice: "No price. The examination is completed, and Gantry has not billed it."
    case .unpricedContrast: "Contrast not billed. It has no price, or the images leave agent or volume unclear."
    case .heldCharge: "Charge held. It came for a cancelled order, and is not billed."
    case .unbilledCharge: "Charge not billed. It came in a message other than DFT."
    case .billOfCancelledOrder: "Cancelled but billed. The order has charges that nobody has credited."
    case .billedOtherwise:
      "Check the bill. A sender has charged the examination twice, or names another procedure or price."
    case .billedTwice: "Perhaps billed twice. A sender's charge under another code may be for the examination too."
    case .contrastBilledTwice: "Contrast perhaps billed twice. A sender's charge under another code may be for it too."
    case .sentTwice: "Perhaps sent twice. No transaction id tells an entry from an equal one."
    case .creditWithoutCharge: "Credit without charge. The order has no such charge, or a smaller one."
    case .overpaid: "Overpaid. Payments and credits exceed the order's charges."
    case .refunded: "Refunded. Charges are marked as paid, but a payment was taken back."
    }
  }

  /// What a sender must do if the chart is wrong. Nil where the explanation tells.
  var correction: String? {
    switch self {
    case .otherPerson: "ADT A45 moves an order to the right patient, and A08 corrects a patient."
    case .alreadyScanned: "A report or an order message with ORC-5 CM completes and bills the order."
    case .disputedIdentity: "ADT A08 corrects the patient."
    case .disputedOrder, .severalSides, .lostSide: "An order message with ORC-1 XO corrects the order."
    case .billedOtherwise, .sentTwice, .creditWithoutCharge, .overpaid:
      "A DFT message corrects the bill: with a charge, a credit, or a payment with the other sign."
    default: nil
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
    case .contrastBilledTwice: "credits the contrast's own entry"
    default: nil
    }
  }
}
