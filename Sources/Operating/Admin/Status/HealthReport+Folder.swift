internal import ServiceKit
internal import Topology

extension HealthReport {
  private static let repairCommand = "gantry documents repair"

  /// A service advises a repair without `--data`, because it runs on other hosts too. This adds the flag.
  func addressed(to folder: DataFolder) -> HealthReport {
    var report = self
    report.findings = findings.map { finding in
      let text = finding.text?.replacing(Self.repairCommand, with: Self.repairCommand + folder.dataFlag)
      return finding.isProblem ? .problem(finding.check, text) : .warning(finding.check, text)
    }
    return report
  }
}
