/// One examination, from its request to its end.
package typealias Order = Entity<OrderSchema>

package struct OrderSchema: ChartSchema, StatusSchema, PeriodSchema, ExaminationSchema, VisitSchema {
  package static let kind = ChartKind.order

  package let orderStatus = Attribute<OrderState?>("orderStatus")
  /// The state that messages had given it when images began it.
  package let statusBeforeImages = Attribute<OrderState?>("statusBeforeImages")
  /// The state that messages have given it, while only a scanner has completed it.
  package let statusBeforeScanner = Attribute<OrderState?>("statusBeforeScanner")
  /// The steps that scanners have begun and not ended.
  package let openSteps = Attribute<[StepLink]>("openSteps")
  /// The series that a scanner made after it had taken this order from its worklist by mistake.
  let mistakenSeries = Attribute<[SeriesMark]>("mistakenSeries")
  package let placerNumber = TextAttribute("placerNumber")
  package let fillerNumber = TextAttribute("fillerNumber")
  package let appointmentNumber = TextAttribute("appointmentNumber")
  /// The procedure of the message that placed it.
  package let placedCode = TextAttribute("placedCode")
  /// What each sender has last said about procedure and side.
  let namedProcedures = Attribute<[ProcedureMark]>("namedProcedures")
  /// When a message changed the procedure of an order with a report or a bill.
  package let procedureCorrectedAt = TextAttribute("procedureCorrectedAt")
  package let priority = TextAttribute("priority")
  package let orderingPhysician = TextAttribute("orderingPhysician")
  package let clinicalIndication = TextAttribute("clinicalIndication")
  /// `Left`, `Right` or `Bilateral`, and the sender's other words about the procedure.
  package let laterality = TextAttribute("laterality")
  /// What staff must know before the examination, such as a pacemaker.
  package let medicalAlerts = TextAttribute("medicalAlerts")
  /// A danger to others, such as an infection.
  package let patientState = TextAttribute("patientState")
  /// The AE titles of the scanners that it is for, with backslashes between them.
  package let stationTitles = TextAttribute("stationTitles")
  package let notes = Attribute<[OrderNote]>("notes")
  /// Its price, as the sender or the price list has it.
  package let charge = TextAttribute("charge")
  package let scheduledDatetime = TextAttribute("scheduledDatetime")
  /// Only if the sender gave a day without a time.
  package let scheduledDate = TextAttribute("scheduledDate")
  /// The start that order messages last named. An appointment may have replaced it.
  package let requestedDatetime = TextAttribute("requestedDatetime")
  package let heldAt = TextAttribute("heldAt")
  package let completedAt = TextAttribute("completedAt")
  /// Only if the sender gave a day without a time.
  package let completedDate = TextAttribute("completedDate")
  package let cancelledAt = TextAttribute("cancelledAt")
  /// When its sender cancelled it although it had a report.
  package let cancellationAskedAt = TextAttribute("cancellationAskedAt")
  /// When its sender cancelled the result. A later report brings the order back.
  package let resultCancelledAt = TextAttribute("resultCancelledAt")
  /// When it came from another patient's chart.
  package let reassignedAt = TextAttribute("reassignedAt")
  /// Only in a *closed copy*: the id of the order that has moved to another patient. The copy keeps this patient's entries.
  package let closedCopyOf = TextAttribute("closedCopyOf")
  /// Counts the changes of its bill. So two writers of one bill exclude each other.
  let billChanges = Attribute<Int>("billChanges")
  /// The FT1 segments that it has taken, each with the entry that stands for it.
  let postings = Attribute<[PostingLink]>("postings")
  /// Its price was for another procedure.
  let isPriceOutdated = Attribute<Bool>("isPriceOutdated")
  /// The credited charges that are billed again if it is completed again.
  let creditedCharges = Attribute<[ChargeCopy]>("creditedCharges")
  /// The ids of the entries for examination and contrast, unless these are the first ones.
  let examinationCharge = TextAttribute("examinationCharge")
  let contrastCharge = TextAttribute("contrastCharge")
  /// What these two were last billed for. The second is a digest.
  let billedFor = Attribute<BillBasis?>("billedFor")
  let contrastBilledFor = TextAttribute("contrastBilledFor")
  /// When its report was last signed.
  package let reportedAt = TextAttribute("reportedAt")
  package let studies = Attribute<[StudyLink]>("studies")
  /// The study whose UID it has taken.
  package let lentStudy = TextAttribute("lentStudy")
  /// When a rejection note took its last images. Further images end that.
  package let imagesRejectedAt = TextAttribute("imagesRejectedAt")
  /// The keys of the worklists by status and by modality.
  package let statusKey = TextAttribute("GSI1PK")
  package let statusPlace = TextAttribute("GSI1SK")
  package let modalityKey = TextAttribute("GSI2PK")
  package let modalityPlace = TextAttribute("GSI2SK")

  package init() {}
}

/// An order has at most one report, and one charge for the examination itself. Their ids follow from its own.
extension Order {
  package static func reportID(for id: String) -> String { "r\(id.dropFirst())" }

  package static func chargeID(for id: String) -> String { "t\(id.dropFirst())" }
}

package typealias StepLink = ListEntry<StepLinkSchema>

package struct StepLinkSchema: EntrySchema {
  package let stepId = TextAttribute("stepId")

  package init() {}
}

typealias ProcedureMark = ListEntry<ProcedureMarkSchema>

struct ProcedureMarkSchema: EntrySchema {
  let sender = TextAttribute("sender")
  let digest = TextAttribute("digest")
}

typealias SeriesMark = ListEntry<SeriesMarkSchema>

struct SeriesMarkSchema: EntrySchema {
  let digest = TextAttribute("digest")
}

extension SeriesMark {
  init(uid: String) { self.init([\.digest: RecordKey.digest([uid])]) }
}

package typealias OrderNote = ListEntry<OrderNoteSchema>

package struct OrderNoteSchema: EntrySchema {
  package let at = TextAttribute("at")
  package let text = TextAttribute("text")

  package init() {}
}

package typealias StudyLink = ListEntry<StudyLinkSchema>

package struct StudyLinkSchema: EntrySchema {
  package let studyId = TextAttribute("studyId")

  package init() {}
}
