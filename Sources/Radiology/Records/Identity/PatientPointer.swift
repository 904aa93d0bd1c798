/// Items that lead to a patient's partition.
package protocol PointerSchema: ItemSchema {}

extension PointerSchema {
  /// The patient's id. A merge does not change it.
  package var leadsTo: TextAttribute { Attribute("leadsTo") }
}

/// Leads from an identifier or an `mrn` to its patient.
typealias PatientPointer = Entity<PatientPointerSchema>

struct PatientPointerSchema: PointerSchema {
  /// Further patients with the same identifier.
  let others = Attribute<[PointerEntry]>("others")
}

typealias PointerEntry = ListEntry<PointerEntrySchema>

struct PointerEntrySchema: EntrySchema {
  let leadsTo = PatientPointer.schema.leadsTo
}

extension PatientPointer {
  func leadIdentifier(to patient: Patient) {
    self.entityType = "IDENTIFIER"
    self.leadsTo = patient.patientID
  }

  func reserveMRN(for patient: Patient) {
    self.entityType = "MRN"
    self.leadsTo = patient.patientID
  }
}
