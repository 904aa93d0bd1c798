internal import HL7

/// How a patient gets numbers.
extension ChartChange {
  var patientIndex: PatientIndex { PatientIndex(set: set) }

  /// The id follows from the number, unless another patient has or had that id.
  func newPatientID(for identifier: PatientIdentifier) async throws -> String {
    let usual = "p-\(identifier.digest)"
    if try await !set.patient(usual).exists, try await !set.look(at: ErasedChart.key(usual)).exists { return usual }
    return "p-\(RecordKey.digest([usual, identifier.universalID ?? "", envelope.id]))"
  }

  /// Makes the identifiers lead to the patient. One that another patient has too is a conflict.
  func link(_ list: IdentifierList, to patient: Patient) async throws {
    for identifier in [list.record] + list.others where !patient.identifiers.contains(identifier.entry) {
      let rival = try await patientIndex.matches(of: identifier).first { $0.patient != patient }?.patient
      let isRecord = identifier.entry == list.record.entry
      if isRecord || rival == nil { try await patientIndex.link(identifier, to: patient) }
      // The search has told the holders of a record number apart, unless they are alike.
      guard let rival, !isRecord || Person(patient).likeness(to: rival).agreements >= 2 else { continue }
      try await IdentityConflict.note(patient, rival, at: list.field.place, in: self)
    }
  }

  /// Another application's profile names no authority. So only a person can say whether this number means that patient.
  func refuseUnadopted(_ number: String, at place: HL7Place) async throws {
    let isFirst = try await !set.look(at: ProfileSurvey.mark).exists
    if try await !set.table.survey.prepareNewNumber(in: set.table, isFirst: isFirst) {
      warn("\(place): other applications' patients were not checked; allow the gateway to Scan")
    } else if isFirst {
      try await set.item(ProfileSurvey.mark).common.entityType = "SURVEY"
    }
    // If the claim was read before the scan wrote it, the commit fails and the message is read again.
    let claim = PatientPointer(try await set.item(RecordKey(mrn: number)))
    guard rules.decision != .newPatient, !claim.isChanged,
      let holder = try await set.table.holder(of: number, by: claim),
      holder.recordNumber == nil
    else { return }
    throw HL7Fault(.duplicateKey, at: place, "another application has this number; run gantry hl7 adopt")
  }

  /// The mirror's `mrn` is unique and short. A number that is taken or too long gets a suffix.
  func assignRecordNumber(_ identifier: PatientIdentifier, to patient: Patient) async throws {
    try await refuseUnadopted(identifier.number, at: HL7Place("PID", field: 3))
    patient.recordNumber = identifier.number
    patient.assigningAuthority = identifier.authority
    let forms = [identifier.number] + identifier.authorityNames.map { "\(identifier.number)@\($0)" }
    for form in forms where form.unicodeScalars.count <= RecordLimits.lengthMax(of: Patient.schema.mrn) {
      if let sample = try await samplePatient(mrn: form), sample != patient { continue }
      let claim = PatientPointer(try await set.item(RecordKey(mrn: form)))
      if let holder = claim.leadsTo, holder != patient.patientID {
        try await noteNamesake(holder, of: patient, identifier)
        continue
      }
      claim.reserveMRN(for: patient)
      patient.mrn = form
      return
    }
    let digest = RecordKey.digest([patient.patientID, identifier.digest])
    patient.mrn = "\(String(identifier.number.unicodeScalars.prefix(7)))~\(digest.prefix(12))"
  }

  /// The same number, name and date of birth under another authority: that may be another name of the same one.
  private func noteNamesake(_ holder: String, of patient: Patient, _ identifier: PatientIdentifier) async throws {
    if !identifier.namesAuthority, rules.authority == nil {
      warn("PID-3: a second patient has this number now; set authority for this sender")
    }
    let other = try await patientIndex.follow(holder).patient
    guard other != patient, Person(patient).likeness(to: other).agreements == 3 else { return }
    try await IdentityConflict.note(patient, other, at: HL7Place("PID", field: 3), in: self)
  }
}
