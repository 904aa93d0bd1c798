package import ReportKit

extension RunReport {
  /// The run itself with its figures, then each assertion.
  package var checks: CheckSuite {
    let run = CheckSuite.Check(
      name: "it runs to its end", outcome: isInterrupted ? .unchecked : .passed,
      detail: interruptionText ?? "\(total.failures) of \(total.due) operations failed", output: summary())
    let asserted = assertions.map {
      CheckSuite.Check(name: $0.text, outcome: $0.isHeld ? run.outcome : .failed, detail: $0.measured)
    }
    let unmissed = isInterrupted ? "invalid" : assertions.isEmpty ? "measured" : "held"
    return CheckSuite(
      name: "load \(settings.workload)", verdict: assertions.allSatisfy(\.isHeld) ? unmissed : "missed",
      seconds: elapsedMs / 1_000, checks: [run] + asserted)
  }
}
