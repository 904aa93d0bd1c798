internal import Client
internal import Drills

/// The user's program on a lane of its own.
struct CaseRunner: Sendable {
  let lane: Lane
  let program: any ExploredProgram

  /// Starts one for each number, and removes them all when `body` has ended.
  static func during(
    _ numbers: Range<Int>, _ plan: ExplorePlan, _ http: HTTPClient, _ notes: @escaping @Sendable (String) -> Void,
    _ body: ([CaseRunner]) async throws -> Void
  ) async throws {
    guard let number = numbers.first else { return try await body([]) }
    try await ScratchCluster.during(separatesAccessKeys: plan.separatesAccessKeys, notes) { cluster in
      let tables = ExploredTables(cluster, http, starting: plan.tables, separatesAccessKeys: plan.separatesAccessKeys)
      let lane = Lane(plan, number: number, tables, try MockedCalls(plan.mocks, http, cluster: cluster.api))
      let runner = CaseRunner(lane: lane, program: try lane.program())
      var failure: (any Error)?
      do {
        try await lane.open()
        try await during(numbers.dropFirst(), plan, http, notes) { try await body([runner] + $0) }
      } catch {
        failure = error
      }
      await runner.program.end()
      await lane.close()
      if let failure { throw failure }
    }
  }

  /// A run without failures.
  ///
  /// - Parameters:
  ///   - usual: nil for the first one.
  ///   - followUps: the number of starts after the usual two.
  func reference(_ work: WorkChoice, after usual: RunRecord?, clockShift: Double, followUps: Int) async throws
    -> RunRecord
  {
    var failures = FailureCase(runsTwice: !lane.plan.startsOnce)
    failures.work = work
    return try await CaseRun(self, failures, usual: usual, baseline: nil, shiftsClock: false).runReference(
      ahead: clockShift, followUps: followUps)
  }

  /// - Parameter shiftsClock: whether the program is known to obey a ``ShiftedClock``.
  func run(_ failures: FailureCase, _ baseline: Baseline, shiftsClock: Bool) async throws -> RunRecord {
    try await Counterparts.run(failures, baseline) {
      try await CaseRun(self, $0, usual: baseline.record, baseline: baseline, shiftsClock: shiftsClock).run()
    }
  }
}
