/// Tells the entries that deny an allergy. In doubt an entry is an allergy: "NKDA except contrast" is one.
enum NoKnownAllergy {
  private static let abbreviations: Set = ["nka", "nkda", "nkfa", "nkma", "nkea"]
  private static let phrases: Set = [
    "", "no", "none", "nil", "none known", "nil known", "no known", "keine", "keine bekannt",
  ]
  private static let nouns: Set = ["allergy", "allergies"]
  private static let qualifiers: Set = ["known", "active", "drug", "medication", "food", "environmental", "or"]
  /// SNOMED CT's codes for no known allergy: of any kind (two), to drugs, to food and to the environment.
  private static let codes: Set = ["716186003", "160244002", "409137002", "429625007", "428607008"]

  static func isStated(by entry: ClinicalEntry) -> Bool {
    guard let label = entry.label else { return false }
    if entry.name == nil, codes.contains(label) { return true }
    let all = label.lowercased().filter { $0 != "." }.split { !$0.isLetter && !$0.isNumber }.map(String.init)
    let words = all.filter { !abbreviations.contains($0) && $0 != "situation" }
    if phrases.contains(words.joined(separator: " ")) { return !all.isEmpty }
    guard words.first == "no", let noun = words.last, nouns.contains(noun) else { return false }
    let middle = words.dropFirst().dropLast()
    // "No known latex allergy" names one thing, and leaves no room for an exception.
    return middle.allSatisfy(qualifiers.contains) || (middle.count == 2 && middle.first == "known")
  }
}
