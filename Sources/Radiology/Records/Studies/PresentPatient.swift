/// Whose study it is today, in DICOM's forms. The image index stores it.
package struct PresentPatient: Codable, Equatable, Sendable {
  private static let sexes = ["FEMALE": "F", "MALE": "M", "OTHER": "O"]

  package let id: String
  /// The names of the id's authority, its namespace first.
  package let issuers: [String]
  package let family: String
  package let given: String
  /// Nil if the chart was never told. Empty if a message has deleted it.
  package let birthDate: String?
  /// Nil and empty mean the same as in ``birthDate``.
  package let sex: String?
  /// That of the order, if a person chose the order.
  package let accession: String?

  /// Nil for a profile without a number.
  init?(_ patient: Patient, accession: String? = nil) {
    func namePart(_ text: String?) -> String { String((text ?? "").map { "^=\\".contains($0) ? " " : $0 }) }
    func absent(_ field: Patient.TextField) -> String? { patient.timeMs(of: field) > 0 ? "" : nil }
    guard let number = patient.recordNumber ?? patient.mrn else { return nil }
    id = number
    let aliases = Set(patient.recordNumbers.flatMap(\.authorityNames))
    issuers = patient.assigningAuthority.map { [$0] + aliases.subtracting([$0]).sorted() } ?? []
    family = namePart(patient.lastName)
    given = namePart(patient.firstName)
    birthDate = patient.dateOfBirth.map { String($0.filter(\.isNumber).prefix(8)) } ?? absent(\.dateOfBirth)
    sex = Self.sexes[patient.gender ?? ""] ?? absent(\.gender)
    self.accession = accession
  }
}

/// What the chart says about a study's images.
package struct ChartedStudy: Sendable {
  /// Nil if the study keeps what was sent.
  package var patient: PresentPatient?
  /// The image sets that are this patient's.
  package var imageSets: Set<String> = []
}
