internal import Load
internal import ReportKit
internal import Restoring

/// Whether a restored table is what the known history says of a moment.
struct RestoreFinding: Sendable {
  /// Fewer restored steps prove little.
  static let stepsMin: Int = 100

  var violations: [String] = []
  var items: Int = 0
  /// Steps that the table shows.
  var steps: Int = 0
  /// For how long before the moment acknowledged steps are missing.
  var lagMs: Int = 0

  init(failure: String) { violations = ["the table cannot be restored or read: \(failure)"] }

  /// - Parameters:
  ///   - found: the step of each item, by its key.
  ///   - mayBeLater: whether steps that were sent after `moment` may show.
  init(_ found: [String: Int], _ writers: [KnownHistory.Writer], at moment: BackupTime, lagMsMax: Int, mayBeLater: Bool)
  {
    items = found.count
    let strangers: Int = Set(found.keys).subtracting(writers.flatMap(\.keys)).count
    if strangers > 0 { violations.append("nobody wrote \(strangers) of the items") }
    for (number, writer) in writers.enumerated() {
      let counts: [Int] = Self.counts(of: writer, giving: found.filter { writer.keys.contains($0.key) })
      let sent: Int = mayBeLater ? writer.steps.count : writer.steps.count { $0.sentAt <= moment }
      guard let count: Int = counts.last(where: { $0 <= sent }) else {
        let fault: String = counts.isEmpty ? "match no moment of its history" : "hold writes from after the moment"
        violations.append("the items of writer \(number) \(fault)")
        continue
      }
      steps += count
      if let missing: BackupTime = writer.steps.dropFirst(count).first?.acknowledgedAt {
        lagMs = max(lagMs, moment.milliseconds - missing.milliseconds)
      }
    }
    if lagMs > lagMsMax { violations.append("the table lacks writes acknowledged \(lagMs) ms before the moment") }
  }

  /// After how many of its steps the writer's items were exactly these.
  private static func counts(of writer: KnownHistory.Writer, giving found: [String: Int]) -> [Int] {
    var items: [String: Int] = [:]
    var counts: [Int] = found.isEmpty ? [0] : []
    for (place, step) in writer.steps.enumerated() {
      for key in step.puts { items[key] = place + 1 }
      for key in step.deletes { items[key] = nil }
      if items == found { counts.append(place + 1) }
    }
    return counts
  }
}

extension Judge {
  func restored(_ expectation: Expectation) -> DrillReport.Result {
    guard let finding: RestoreFinding = evidence.restore else { return unmeasured(expectation, "nothing was lost") }
    guard finding.violations.isEmpty else {
      return result(expectation, false, "false", finding.violations.joined(separator: "; "))
    }
    guard finding.steps >= RestoreFinding.stepsMin else {
      return unmeasured(expectation, "only \(finding.steps) writes came before the loss")
    }
    return result(
      expectation, true, "true",
      "each of \(finding.items) items is as \(finding.steps) known writes left it; the restored state is "
        + "\(Decimals.fixed(Double(finding.lagMs) / 1_000, 1)) s older than the moment")
  }
}
