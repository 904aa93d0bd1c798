internal import CallAnalysis

/// Decides which findings count for the verdict. Pure.
struct FindingJudge {
  static let noLoss = "no data is lost or doubled"

  let plan: ApplicationPlan
  let calls: ApplicationReport

  /// For `findings_max`.
  var count: Int { calls.findings.count(where: isChosen) }
  var countsLoss: Bool { calls.findings.contains { $0.kind.isLoss && isChosen($0) } }

  /// Many correct programs raise doubts about their data, so those count only if the drill names their kind.
  var doubts: Int {
    calls.doubts.count {
      isChosen($0) && !(plan.findingKinds.isEmpty && ($0.kind.isLoss || $0.kind == .failedOnOwnWrite))
    }
  }

  /// For the losses that `findings_max` does not rule on. Nil if there are none, which does not prove the data right.
  var lossRow: VerdictRow? {
    let losses = calls.findings.filter { $0.kind.isLoss && !isChosen($0) }
    guard !losses.isEmpty else { return nil }
    let names = Set(losses.map { "\($0.kind.rawValue) on \($0.table)" }).sorted()
    return VerdictRow(
      expected: Self.noLoss, meaning: "Findings of wrong data, unless --accept names them.",
      isHeld: false, measured: "\(losses.count)", evidence: names.joined(separator: ", "), miss: .safety)
  }

  private func isChosen(_ finding: ApplicationFinding) -> Bool {
    let isNamed = ([finding.kind] + finding.joinedKinds).contains { plan.findingKinds.contains($0.rawValue) }
    return plan.findingsMax != nil && (plan.findingKinds.isEmpty || isNamed)
  }
}
