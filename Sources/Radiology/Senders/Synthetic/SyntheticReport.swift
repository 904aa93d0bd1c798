/// A made-up report. It names two findings, and denies at least one of them.
package struct SyntheticReport: Sendable {
  /// By body part, each with its code in ICD-10-CM.
  private static let choices = [
    "HEAD": [("sinusitis", "J32.9"), ("hydrocephalus", "G91.9")],
    "CHEST": [("pleural effusion", "J90"), ("cardiomegaly", "I51.7")],
    "LIVER": [("hepatomegaly", "R16.0"), ("ascites", "R18.8")],
    "KNEE": [("osteoarthritis", "M17.9"), ("osteomyelitis", "M86.9")],
  ]
  private static let choicesOfOtherJoints = [("osteoarthritis", "M19.90"), ("osteomyelitis", "M86.9")]

  package let findings: [String]
  package let impression: String
  /// Of what it affirms.
  package let codes: [String]

  /// Successive variants affirm the first finding, the second, and none.
  init(accession: String, part: String, variant: Int) {
    var denied = Self.choices[part] ?? Self.choicesOfOtherJoints
    let affirmed = variant % 3 < denied.count ? [denied.remove(at: variant % 3)] : []
    findings =
      ["The images of \(accession) are made up."] + affirmed.map { "They show \($0.0)." } + denied.map { "No \($0.0)." }
    impression = affirmed.first.map { "There is \($0.0)." } ?? "No abnormality."
    codes = affirmed.map(\.1)
  }
}
