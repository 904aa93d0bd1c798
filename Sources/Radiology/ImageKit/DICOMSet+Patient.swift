extension DICOMSet {
  /// Devices spell names differently, so names decide only without an id.
  package func hasSamePatient(as other: DICOMSet) -> Bool {
    let tags: [DICOMTag] = [.issuerOfPatientID, .patientBirthDate] + (text(.patientID) == nil ? [.patientName] : [])
    return text(.patientID) == other.text(.patientID)
      && tags.allSatisfy { tag in Set([self, other].compactMap { $0.text(tag) }).count <= 1 }
  }
}
