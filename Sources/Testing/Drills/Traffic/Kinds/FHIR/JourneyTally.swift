/// What was found of a drill's patients.
struct JourneyTally: Sendable {
  static let patientsMin = 20

  /// Of the charts that were as expected at the end.
  var (patients, corrected, conditions) = (0, 0, 0)
  /// Conditions that a search had found before their report was corrected.
  var withdrawn = 0
  /// By record number.
  var flaws: [String: String] = [:]
  /// Of all patients together.
  var wrongTotal: String?

  var finding: TrafficFinding {
    let violation = flaws.min(by: <).map { "\(flaws.count) of \(patients + flaws.count) charts are wrong: \($0) \($1)" }
    let evidence =
      "\(patients) patients with \(conditions) Conditions; \(corrected) reports were corrected, which withdrew "
      + "\(withdrawn) Conditions that searches had found"
    return TrafficFinding(
      measures: [.journeysComplete: .init(violations: [violation, wrongTotal].compactMap(\.self), evidence: evidence)],
      gap: TrafficFinding.first(of: [
        "only \(patients) patients were checked": patients < Self.patientsMin,
        "no report had a finding": conditions == 0, "no correction withdrew a Condition": withdrawn == 0,
      ]),
      counts: [
        "patients": patients, "corrected": corrected, "conditions": conditions, "withdrawn": withdrawn,
        "wrongCharts": flaws.count,
      ])
  }
}
