internal import ArgumentParser
internal import Drills
internal import Load
internal import ReportKit

/// `gantry drill --selftest`: each drill without one of the guards that it stands on, under a total outage, and without a
/// fault.
struct SelftestRun {
  private static let busy = "the machine was too busy to judge"

  /// As their files have them.
  private let whole: [Drill]
  private let drills: [Drill]
  private let outputs: DrillOutputs
  private let place: DrillRun.ClusterChoice

  init(_ drills: [Drill], _ outputs: DrillOutputs, keeps: Bool) throws {
    whole = drills
    self.drills = try drills.map { drill in
      guard let weakened = drill.weakened() else {
        throw ValidationError("The drill \(drill.source) has no 'selftest' that says what to take away.")
      }
      return weakened
    }
    self.outputs = outputs
    place = .own(keeps: keeps)
  }

  /// Goes on where one of them cannot be carried out: that proves nothing either.
  func run(_ runs: DrillRuns, _ suites: inout [CheckSuite]) async throws {
    try await DrillRuns.check(drills, at: place)
    var tests: [SelftestReport] = []
    for (number, drill) in drills.enumerated() {
      var test = await run(drill, runs)
      try runs.checkInterruption()
      let reason = test.isBusy ? Self.busy : test.failure ?? "it stayed green"
      Terminal.note(test.isRed ? "red, as it should be" : "NOT RED: \(reason)")
      for control in Control.allCases {
        let finding = await run(whole[number], under: control, runs)
        try runs.checkInterruption()
        let flaw = finding.isBusy ? "BUSY: \(Self.busy)" : "FOOLED: \(finding.failure ?? "it held")"
        Terminal.note(finding.isSeen ? "did not hold, which is right" : flaw)
        test.controls.append(finding)
      }
      try outputs.write(json: test.json, page: test.report?.html, of: number)
      tests.append(test)
      suites.append(test.checks)
    }
    outputs.show { _ in SelftestReport.summary(tests) }
    if !tests.allSatisfy(\.isPassed) { throw ExitCode(99) }
  }

  private func report(of drill: Drill, _ runs: DrillRuns) async throws -> DrillReport {
    guard let report = try await runs.run(drill, at: place) as? DrillReport else {
      fatalError("A self-test has no command.")
    }
    return report
  }

  private func run(_ drill: Drill, under control: Control, _ runs: DrillRuns) async -> SelftestReport.Finding {
    do {
      return SelftestReport.Finding(control, try await report(of: drill.under(control), runs))
    } catch {
      return SelftestReport.Finding(control, nil, failure: "\(error)")
    }
  }

  private func run(_ drill: Drill, _ runs: DrillRuns) async -> SelftestReport {
    do {
      return SelftestReport(drill, try await report(of: drill, runs))
    } catch {
      return SelftestReport(drill, failure: "\(error)")
    }
  }
}
