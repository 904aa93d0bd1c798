/// The kinds of item in a patient's partition. The raw values begin their sort keys.
package enum ChartKind: String, Sendable, CaseIterable {
  case patient = "PATIENT"
  case encounter = "ENCOUNTER"
  case order = "ORDER"
  case study = "STUDY"
  case images = "IMAGES"
  case report = "REPORT"
  case version = "VERSION"
  case document = "DOCUMENT"
  case charge = "BILLING"
  case doubt = "DOUBT"

  package var sortPrefix: String { "\(rawValue)#" }
}

/// A kind of item in a patient's partition.
package protocol ChartSchema: ItemSchema {
  static var kind: ChartKind { get }
}

extension ChartSchema {
  package var patientId: TextAttribute { Attribute("patientId") }
  /// The patient who had it first, if a merge or a move has brought it.
  package var movedFrom: TextAttribute { Attribute("movedFrom") }
  package var encounterId: TextAttribute { Attribute("encounterId") }
  package var orderId: TextAttribute { Attribute("orderId") }
  package var reportId: TextAttribute { Attribute("reportId") }
}

/// An item of any kind in a patient's partition, also one of another application.
typealias ChartItem = Entity<ChartItemSchema>

struct ChartItemSchema: ItemSchema {
  let patientId = Patient.schema.patientId
  let movedFrom = Patient.schema.movedFrom
  let encounterId = Patient.schema.encounterId
  let orderId = Patient.schema.orderId
}

extension Entity where Schema: ChartSchema {
  /// Nil for an item of another kind.
  package init?(ofKind item: RecordItem) {
    guard item.key.kind == Schema.kind else { return nil }
    self.init(item)
  }

  package static func key(_ id: String, of patient: String) -> RecordKey {
    RecordKey(patient: patient, Schema.kind.sortPrefix + id)
  }

  /// What follows the kind in its sort key.
  package var id: String { String(key.sort.dropFirst(Schema.kind.sortPrefix.count)) }
  /// The patient in whose partition it is.
  package var patientID: String { item.patientID }
}

/// Items that go through states, and note when and by which message.
package protocol StatusSchema: ItemSchema {}

extension StatusSchema {
  package var statusAt: TextAttribute { Attribute("statusAt") }
  package var statusHistory: Attribute<[StatusStep]> { Attribute("statusHistory") }
}

package struct StatusStepSchema: EntrySchema {
  package let status = TextAttribute("status")
  package let at = TextAttribute("at")
  package let source = TextAttribute("source")
  package let message = TextAttribute("message")
  package let event = TextAttribute("event")

  package init() {}
}

package typealias StatusStep = ListEntry<StatusStepSchema>

/// Items about one examination.
package protocol ExaminationSchema: ItemSchema {}

extension ExaminationSchema {
  package var accessionNumber: TextAttribute { Attribute("accessionNumber") }
  package var dicomStudyUid: TextAttribute { Attribute("dicomStudyUid") }
  package var modality: TextAttribute { Attribute("modality") }
  package var procedureCode: TextAttribute { Attribute("procedureCode") }
  package var procedureDescription: TextAttribute { Attribute("procedureDescription") }
  /// The day of the examination, by the site's calendar, or else the sender's.
  package var serviceDate: TextAttribute { Attribute("serviceDate") }
}

/// Items with a beginning.
package protocol PeriodSchema: ItemSchema {}

extension PeriodSchema {
  package var startedAt: TextAttribute { Attribute("startedAt") }
}
