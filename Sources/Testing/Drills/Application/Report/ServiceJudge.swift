internal import CallAnalysis
internal import Load
internal import ReportKit

/// Holds the limits on latency, errors and gaps against an application's own reads and writes. Pure.
struct ServiceJudge {
  static let kinds: [Expectation.Kind] = [.unavailableMsMax, .errorsMax, .p99MsMax]

  let level: ServiceLevel
  /// When the command ended, or the drill began to end it.
  let end: Double
  /// The runs, the traffic or the probes would have shown a failure of the application, and showed none.
  var hasServedAll = false
  /// `afterwards` has found the data right.
  var hasCheckedData = false

  /// Failed calls that only seem to have been retried.
  private var unproven: Int { !hasServedAll ? level.unclearRetries : hasCheckedData ? 0 : level.unclearChanges }

  private var retries: String {
    let retried = level.ownRetries - unproven
    let presumed = level.unclearRetries - unproven
    var text = retried > 0 ? "; the application itself retried \(retried)" : ""
    if presumed > 0 { text += " (\(presumed) of them presumably: a like call followed, and nothing else failed)" }
    if unproven > 0 {
      let witness = hasServedAll ? "'afterwards'" : "runs, 'traffic' or probes without a failure"
      text += "; \(unproven) failed calls may have been retried, which only \(witness) can show"
    }
    return text
  }

  /// A limit is not measured if the unproven retries decide it.
  func row(_ asked: Expectation) -> VerdictRow {
    let worst = row(asked, moreFailures: unproven)
    var best = row(asked, moreFailures: 0)
    guard best.isHeld != worst.isHeld else { return best }
    best.isHeld = nil
    best.measured += " or more"
    return best
  }

  private func row(_ asked: Expectation, moreFailures: Int) -> VerdictRow {
    var row = VerdictRow(
      expected: asked.text, meaning: "Of the application's reads and writes, each with its retries.",
      evidence: "the application read and wrote nothing")
    guard let longest = level.longestWait else { return row }
    let operations = level.operations + moreFailures
    let failures = level.failures(before: end) + moreFailures
    row.evidence = "of \(operations) operations, with their retries" + retries
    switch asked.kind {
    case .p99MsMax:
      let hasEnd = failures * 100 <= operations
      row.isHeld = hasEnd && level.p99Ms <= asked.bound
      row.measured = hasEnd ? Decimals.fixed(level.p99Ms, 1) + " ms" : "no end: \(failures) failed"
      if hasEnd { row.miss = .late(byMs: level.p99Ms - asked.bound, share: 0.01) }
    case .errorsMax:
      let share = Double(failures) / Double(operations)
      row.isHeld = (asked.isShare ? share : Double(failures)) <= asked.bound
      row.measured = asked.isShare ? "\(failures) (\(Decimals.shortest(share * 100, 3)) %)" : "\(failures)"
    case .unavailableMsMax:
      let open = level.unanswered.first { $0.toSeconds < end }
      let from = Decimals.fixed((open ?? longest).fromSeconds, 2)
      let to = open == nil ? "\(Decimals.fixed(longest.toSeconds, 2)) s" : "the end"
      row.isHeld = open == nil && longest.seconds * 1_000 <= asked.bound
      row.measured = open == nil ? Decimals.fixed(longest.seconds * 1_000, 0) + " ms" : "no end"
      row.evidence = "the application waited for a good answer from \(from) s to \(to)"
      if open == nil {
        row.miss = .late(byMs: longest.seconds * 1_000 - asked.bound, from: longest.fromSeconds, to: longest.toSeconds)
      }
    default: (row.meaning, row.evidence) = (asked.meaning, "it needs the drill's own load")
    }
    return row
  }
}
