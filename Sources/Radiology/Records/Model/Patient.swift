/// A patient's profile.
package typealias Patient = Entity<PatientSchema>

package struct PatientSchema: ChartSchema, PersonSchema, AwaitedSchema {
  package static let kind = ChartKind.patient

  package let middleName = TextAttribute("middleName")
  package let nameSuffix = TextAttribute("nameSuffix")
  package let bodyWeightKg = TextAttribute("bodyWeightKg")
  package let bodyHeightM = TextAttribute("bodyHeightM")
  package let gender = TextAttribute("gender")
  package let insuranceProvider = TextAttribute("insuranceProvider")
  package let insuranceId = TextAttribute("insuranceId")
  /// Unique in the table, and short enough for the mirror.
  package let mrn = TextAttribute("mrn")
  /// Each in every form in which it came.
  package let identifiers = Attribute<[IdentifierEntry]>("identifiers")
  package let otherNames = Attribute<[NameMark]>("otherNames")
  /// The facility that may say who this patient is.
  package let registeredBy = TextAttribute("registeredBy")
  package let messageCount = Attribute<Int>("messageCount")
  package let lastEncounterId = TextAttribute("lastEncounterId")
  package let plannedEncounterId = TextAttribute("plannedEncounterId")
  /// Not `allergies`: another application's profile may well have that attribute.
  package let allergyEntries = Attribute<[ClinicalEntry]>("allergyEntries")
  package let deathEntry = Attribute<DeathEntry?>("deathEntry")
  /// The merged patients whose items are still on their way here.
  package let absorbing = Attribute<[PatientLink]>("absorbing")
  /// All that were ever merged into this one.
  package let absorbed = Attribute<[PatientLink]>("absorbed")
  package let mergedInto = TextAttribute("mergedInto")
  package let mergedAt = TextAttribute("mergedAt")
  package let mergedBy = TextAttribute("mergedBy")

  package init() {}
}

extension Patient {
  static let profileID = "PROFILE"

  package static func key(_ id: String) -> RecordKey { RecordKey(patient: id) }
}

/// Items that name a person. They share the names of their attributes, so that residency rules cover them all.
package protocol PersonSchema: ItemSchema {}

extension PersonSchema {
  package var lastName: TextAttribute { Attribute("lastName") }
  package var firstName: TextAttribute { Attribute("firstName") }
  package var dateOfBirth: TextAttribute { Attribute("dateOfBirth") }
  package var recordNumber: TextAttribute { Attribute("recordNumber") }
  package var assigningAuthority: TextAttribute { Attribute("assigningAuthority") }
}

/// Items that a study without an order may wait for (``StudyWaits``).
package protocol AwaitedSchema: ItemSchema {}

extension AwaitedSchema {
  package var waitingStudies: Attribute<Int> { Attribute("waitingStudies") }
}

package typealias IdentifierEntry = ListEntry<IdentifierEntrySchema>

package struct IdentifierEntrySchema: EntrySchema {
  package let number = TextAttribute("number")
  package let authority = TextAttribute("authority")
  package let universalId = TextAttribute("universalId")

  package init() {}
}

package typealias NameMark = ListEntry<NameMarkSchema>

package struct NameMarkSchema: EntrySchema {
  package let digest = TextAttribute("digest")

  package init() {}
}

package typealias PatientLink = ListEntry<PatientLinkSchema>

package struct PatientLinkSchema: EntrySchema {
  package let patientId = TextAttribute("patientId")

  package init() {}
}
