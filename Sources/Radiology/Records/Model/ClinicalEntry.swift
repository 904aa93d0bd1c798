/// What one sender last said about one allergy or diagnosis.
package typealias ClinicalEntry = ListEntry<ClinicalEntrySchema>

package struct ClinicalEntrySchema: EntrySchema {
  /// It never changes. With `firstPatient`, it gives the id in FHIR.
  package let id = TextAttribute("id")
  package let firstPatient = TextAttribute("firstPatient")
  /// A ``ClinicalStatus``.
  package let status = TextAttribute("status")
  package let name = TextAttribute("name")
  package let code = TextAttribute("code")
  /// As the sender names it, such as `I10`.
  package let system = TextAttribute("system")
  /// A ``ClinicalKind``, or the sender's own word.
  package let kind = TextAttribute("kind")
  /// An ``AllergySeverity``, or the sender's own word.
  package let severity = TextAttribute("severity")
  /// One a line.
  package let reactions = TextAttribute("reactions")
  /// An ``AllergyCertainty``.
  package let certainty = TextAttribute("certainty")
  /// When it began or was found. It may lack the day or the month.
  package let onset = TextAttribute("onset")
  /// The sender's identifier for it.
  package let number = TextAttribute("number")
  package let source = TextAttribute("source")
  /// Only if the source is FHIR: the origin of the datastore's log.
  package let datastore = TextAttribute("datastore")
  /// The times of the first and the latest message about it.
  package let firstAt = TextAttribute("firstAt")
  package let at = TextAttribute("at")

  package init() {}
}

extension ClinicalEntry {
  /// Many senders put the name in the place of the code.
  package var label: String? { self.name ?? self.code }
  /// A status that Gantry does not know hides nothing.
  package var state: ClinicalStatus { self.status.flatMap(ClinicalStatus.init(rawValue:)) ?? .active }
  package var reactionList: [String] { (self.reactions ?? "").split(separator: "\n").map(String.init) }
}

/// The raw values are stored.
package enum ClinicalStatus: String, Sendable {
  case active = "ACTIVE"
  case inactive = "INACTIVE"
  /// Deleted or replaced. The entry stays, so that a late message does not bring it back.
  case removed = "REMOVED"
  /// It is no allergy, but says that none is known.
  case noneKnown = "NONE_KNOWN"
}

/// The raw values are stored.
package enum ClinicalKind: String, Sendable {
  case drug = "DRUG"
  case food = "FOOD"
  case environment = "ENVIRONMENT"
  case admitting = "ADMITTING"
  case working = "WORKING"
  case final = "FINAL"
}

/// The gravest is the first. The raw values are stored.
package enum AllergySeverity: String, Sendable, CaseIterable {
  case severe = "SEVERE"
  case moderate = "MODERATE"
  case mild = "MILD"
}

/// The raw values are stored.
package enum AllergyCertainty: String, Sendable {
  case confirmed = "CONFIRMED"
  case unconfirmed = "UNCONFIRMED"
}

/// Items that have diagnoses. Those of an order are only the reasons for its examination.
package protocol DiagnosedSchema: ChartSchema {}

extension DiagnosedSchema {
  package var diagnosisEntries: Attribute<[ClinicalEntry]> { Attribute("diagnosisEntries") }
  /// The subjects that senders gave and the chart lacks, with commas. A visit has it only after a merge.
  package var notStored: TextAttribute { Attribute("notStored") }
}

extension PatientSchema: DiagnosedSchema {}
extension EncounterSchema: DiagnosedSchema {}
extension OrderSchema: DiagnosedSchema {}

/// Whether a patient has died. It is one attribute, so that one residency rule withholds all of it.
package typealias DeathEntry = ListEntry<DeathEntrySchema>

package struct DeathEntrySchema: EntrySchema {
  /// A ``DeathStatus``.
  package let status = TextAttribute("status")
  /// A time, or else a day, a month or a year as the sender wrote it.
  package let diedAt = TextAttribute("diedAt")
  /// The sender of the ADT message. An order or a report leaves it out, since it only has a copy.
  package let source = TextAttribute("source")
  /// The time of the latest message about it.
  package let at = TextAttribute("at")

  package init() {}
}

extension DeathEntry {
  package var state: DeathStatus? { self.status.flatMap(DeathStatus.init(rawValue:)) }
}

/// The raw values are stored.
package enum DeathStatus: String, Sendable {
  case alive = "ALIVE"
  case deceased = "DECEASED"
  /// Alive, after a death was reported in error.
  case retracted = "RETRACTED"
}
