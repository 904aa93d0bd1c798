/// The topologies' sample patients have no items that lead to them. Their `mrn` tells their key.
extension ChartChange {
  /// Nil unless the table has a sample patient with this number.
  func samplePatient(mrn: String) async throws -> Patient? {
    guard let key = RecordKey(sample: mrn) else { return nil }
    let profile = Patient(try await set.item(key))
    return profile.mrn == mrn && !profile.isBeingErased ? profile : nil
  }

  /// The first message that names a sample patient gives the number its authority.
  func adoptSamplePatient(_ identifier: PatientIdentifier, born: String?) async throws -> Patient? {
    guard let patient = try await samplePatient(mrn: identifier.number), patient.recordNumber == nil
    else { return nil }
    guard born == nil || born == patient.dateOfBirth else {
      warn("PID-7: the sample patient with this number has another date of birth; this is a new patient")
      return nil
    }
    try await assignRecordNumber(identifier, to: patient)
    try await patientIndex.link(identifier, to: patient)
    return patient
  }
}

extension RecordKey {
  init?(sample mrn: String) {
    let digits = mrn.dropFirst("SYN-".count)
    guard mrn.hasPrefix("SYN-"), UInt32(digits) != nil else { return nil }
    self.init(patient: "p-\(digits)")
  }
}
