extension DICOMSet {
  /// The keyword of an attribute that shows another patient. Names change, so they decide only without an id.
  package func patientDifference(from other: DICOMSet) -> String? {
    if text(.patientID) != other.text(.patientID) { return "PatientID" }
    if contradicts(other, in: .issuerOfPatientID) { return "IssuerOfPatientID" }
    if contradicts(other, in: .patientBirthDate) { return "PatientBirthDate" }
    return text(.patientID) == nil && hasOtherName(than: other) ? "PatientName" : nil
  }

  /// Compares the letters of family and given name. One of a name's three scripts is enough.
  package func hasOtherName(than other: DICOMSet) -> Bool {
    if !contradicts(other, in: .patientName) { return false }
    let names = [self, other].map { set in
      let groups = (set.text(.patientName) ?? "").lowercased().split(separator: "=")
      return Set(
        groups.map { String($0.split(separator: "^").prefix(2).joined().filter { $0.isLetter || $0.isNumber }) }
      )
      .subtracting([""])
    }
    return !names.contains(where: \.isEmpty) && names[0].isDisjoint(with: names[1])
  }

  package func contradicts(_ other: DICOMSet, in tag: DICOMTag) -> Bool {
    Set([self, other].compactMap { $0.text(tag) }).count > 1
  }
}
