internal import Senders

/// What a drill's scanners have sent, and what was found.
struct StudyTally: Sendable {
  struct Exam: Sendable {
    let study: SyntheticStudy
    /// By UID.
    var acknowledged: [String: SyntheticInstance] = [:]
    var isRepeated = false
    var visit = 0
    /// The acknowledged signed versions, once the visit has ended.
    var reports: [SyntheticReport] = []
  }

  /// By the study's name.
  var exams: [String: Exam] = [:]
  /// Instances that were sent again because their outcome was unknown.
  var interrupted = 0
  /// UIDs of instances.
  var lost: Set<String> = []
  /// UIDs of studies.
  var miscounted: Set<String> = []
  var rows: MirroredStudies.Rows = [:]
  var sendingFailure: String?
  var imagesFailure: String?
  var mirrorFailure: String?

  var finding: TrafficFinding {
    let repeated = exams.values.filter(\.isRepeated).map(\.study)
    return TrafficFinding(
      measures: [.lostInstances: losses, .studiesCountedOnce: counting, .chargedOnce: charging],
      gap: TrafficFinding.first(of: [
        "no study with contrast was repeated": !repeated.contains { $0.hasContrast && $0.matchesOrder },
        "no dose report was repeated": repeated.allSatisfy(\.irradiations.isEmpty),
        "no fault interrupted an instance": interrupted == 0,
      ]),
      counts: [
        "studies": exams.count, "repeated": repeated.count, "acknowledged": acknowledged, "interrupted": interrupted,
        "lost": lost.count, "doseEvents": count(.doses), "contrastCharges": count(.proposals),
      ])
  }

  private var acknowledged: Int { exams.values.map(\.acknowledged.count).reduce(0, +) }
  private var unread: [String] { imagesFailure.map { ["a study cannot be read: \($0)"] } ?? [] }

  private var losses: TrafficFinding.Measure {
    .init(
      value: unread.isEmpty ? lost.count : nil, violations: unread,
      evidence: "of \(acknowledged) acknowledged instances; \(interrupted) had to be sent again")
  }

  private var counting: TrafficFinding.Measure {
    let own = [
      sendingFailure.map { "an exam did not end: \($0)" },
      miscounted.min().map { "\(miscounted.count) studies are listed wrongly, such as \($0)" },
    ]
    return .init(
      violations: own.compactMap(\.self) + unread + differences(in: [.studies, .doses, .reports]),
      evidence:
        "\(exams.count) studies with \(count(.doses)) dose events; the \(count(.studies)) that name an order joined it")
  }

  private var charging: TrafficFinding.Measure {
    .init(
      violations: differences(in: [.contrasts, .proposals, .ledger]),
      evidence: "\(count(.ledger)) bills and \(count(.proposals)) proposed contrast charges")
  }

  private func count(_ kind: MirroredStudies) -> Int { rows[kind]?.count ?? 0 }

  private func differences(in kinds: [MirroredStudies]) -> [String] {
    if let mirrorFailure { return ["PostgreSQL cannot be read: \(mirrorFailure)"] }
    let expected = MirroredStudies.expected(of: exams.values)
    return kinds.compactMap { kind in
      let changes = rows[kind, default: []].difference(from: expected[kind] ?? [])
      return changes.isEmpty
        ? nil : "\(kind.rawValue) lacks \(changes.removals.count) rows and has \(changes.insertions.count) wrong ones"
    }
  }
}
