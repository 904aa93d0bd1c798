/// Headings of what the radiologist was told, and of how the examination was done. Their texts are no findings.
enum BackgroundHeading {
  /// For senders that give a LOINC code without its name.
  static let loincNames = [
    "18785-6": "Reason for study", "55752-0": "Clinical information", "11329-0": "History",
    "55111-9": "Procedure", "18834-2": "Comparison",
  ]
  /// A heading needs one of these.
  private static let subjects: Set<Substring> = [
    "INDICATION", "INDICATIONS", "HISTORY", "HX", "CLINICAL", "REASON", "REASONS", "QUESTION", "SYMPTOMS",
    "COMPLAINT", "REFERRAL", "REFERRING", "ADMITTING", "TECHNIQUE", "PROTOCOL", "COMPARISON", "COMPARISONS",
    "PROCEDURE", "MODIFIERS",
  ]
  /// Its other words must be among these. "Procedure findings" is no background.
  private static let companions: Set<Substring> = [
    "FOR", "OF", "AND", "THE", "EXAM", "EXAMINATION", "STUDY", "STUDIES", "INFORMATION", "INFO", "DATA", "DETAILS",
    "DIAGNOSIS", "PATIENT", "MEDICAL", "SURGICAL", "FAMILY", "PAST", "RELEVANT", "CHIEF", "SIGNS", "REQUEST", "CPT",
    "IMAGING", "ORDER",
  ]

  static func matches(_ heading: some StringProtocol) -> Bool {
    let words = Set(heading.uppercased().split { !$0.isLetter })
    return !words.isDisjoint(with: subjects) && words.subtracting(subjects).isSubset(of: companions)
  }
}
