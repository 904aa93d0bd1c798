internal import Items
internal import Records

/// Attributes that pages get under their stored names, in this order. Absent and empty ones are left out.
enum ShownAttributes {
  typealias List = [any NamedAttribute]

  /// What a display in a corridor may know of an order.
  static let wallOrder: List = [
    order.orderStatus, order.modality, order.priority, order.createdAt, order.updatedAt, order.scheduledDatetime,
    order.startedAt, order.completedAt, order.cancelledAt, order.scheduledDate, order.heldAt,
  ]
  static let wallReport: List = [report.reportStatus, report.finalizedAt]
  static let wallEncounter: List = [encounter.encounterStatus]

  /// What a desk gets besides.
  static let deskOrder: List = [
    order.procedureDescription, order.procedureCode, order.accessionNumber, order.laterality, order.medicalAlerts,
    order.patientState,
  ]
  static let deskReport: List = [report.reportNotice]
  static let deskEncounter: List = [encounter.location]

  static let person: List = [
    patient.firstName, patient.lastName, patient.mrn, patient.recordNumber, patient.dateOfBirth,
  ]
  /// Of an encounter, an order, a report or a charge, besides those of ``wallOrder``.
  static let event: List = [
    order.orderId, order.procedureDescription, order.procedureCode, order.accessionNumber, encounter.encounterStatus,
    encounter.department, encounter.location, report.reportStatus, report.impressionText, Charge.schema.paymentStatus,
    report.findingsText, report.reportNotice, report.amendedAt, report.reportId, report.reportedCode,
    report.reportedProcedure, order.clinicalIndication, order.completedDate, order.laterality, order.medicalAlerts,
    order.patientState, Charge.schema.entryKind, Charge.schema.modifiers,
  ]
  static let doubt: List = [
    question.doubtId, question.explanation, question.createdAt, question.settledAt, question.settledBy,
  ]
  static let doubtedOrder: List = [order.procedureDescription, order.procedureCode, order.accessionNumber]
  static let reportVersion: List = [
    version.versionOf, version.versionStatus, version.statusAt, version.source, version.findingsText,
    version.impressionText,
  ]
  static let document: List = [file.documentKind, file.documentStatus, file.title, file.orderId, file.createdAt]
  static let study: List = [
    images.studyId, images.orderId, images.studyDescription, images.studyDate, images.createdAt, images.assignedAt,
    images.doseAlert,
  ]
  static let reviewEntry: List = [
    review.studyId, review.createdAt, review.recordNumber, review.assigningAuthority, review.lastName, review.firstName,
    review.dateOfBirth, review.accessionNumber, review.studyDescription, review.modalities, review.explanation,
    review.doseAlert,
  ]

  private static let patient = Patient.schema
  private static let encounter = Encounter.schema
  private static let order = Order.schema
  private static let report = Report.schema
  private static let version = VersionItem.schema
  private static let file = ChartDocument.schema
  private static let images = StudyImages.schema
  private static let question = Doubt.schema
  private static let review = ReviewEntry.schema
}

extension Entity {
  func shown(_ attributes: ShownAttributes.List, bytesMax: Int = BoardLimits.cardTextBytesMax) -> [JSONValue.Member] {
    attributes.compactMap { JSONValue.Member($0.name, showing: item.text($0), bytesMax: bytesMax) }
  }

  /// Pages know an item by its sort key.
  func shownKey(bytesMax: Int = .max) -> [JSONValue.Member] {
    JSONValue.Member(RecordKey.names.sort, showing: key.sort, bytesMax: bytesMax).map { [$0] } ?? []
  }

  /// Nil unless the attribute holds a number.
  func digits(_ field: Field<Int>) -> String? { text(field) == nil ? printed(field) : nil }
}

extension ListEntry {
  func shown(_ members: [Member]) -> JSONValue {
    .object(
      members.compactMap {
        JSONValue.Member(Schema()[keyPath: $0].name, showing: self[dynamicMember: $0], bytesMax: .max)
      })
  }
}

extension String {
  /// The board takes an empty text for an absent one.
  var nonEmpty: String? { isEmpty ? nil : self }
}

extension JSONValue.Member {
  init?(_ name: String, showing text: String?, bytesMax: Int) {
    guard var text = text?.nonEmpty else { return nil }
    if text.utf8.count > bytesMax {
      text = "\(String(decoding: text.utf8.prefix(bytesMax), as: UTF8.self).dropLast())…"
    }
    self.init(name: Array(name.utf8), value: .text(text))
  }
}
