/// What a list of entries is about. The raw values are the words of `notStored`.
package enum ClinicalSubject: String, Sendable {
  case allergies
  case diagnoses

  var segmentNames: [String] { self == .allergies ? ["AL1", "IAM"] : ["DG1"] }

  /// Entries with the same key are about the same thing. Nil if the entry has only a number.
  ///
  /// Allergens have local codes, so two senders may mean two drugs by one code. One name of a diagnosis may stand for both
  /// the left and the right side, and one code for several illnesses.
  func key(of entry: ClinicalEntry) -> String? {
    guard let label = entry.label else { return nil }
    let text = self == .allergies ? label : "\(entry.code ?? "") \(label)"
    return text.lowercased().split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }
}
