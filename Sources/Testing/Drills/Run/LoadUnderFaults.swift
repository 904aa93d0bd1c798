internal import History
internal import Load
internal import OS
internal import Synchronization

/// The drill's load, on a thread of its own.
final class LoadUnderFaults: Sendable {
  private let run: WorkloadRun
  private let plan: WorkloadPlan
  private let history = Mutex<[HistoryEntry]>([])
  private let traces: Mutex<[TransactionTrace]> = Mutex([])

  /// The history of a workload of transactions, so far.
  var transactions: [TransactionTrace] { traces.withLock { $0 } }

  init(_ plan: WorkloadPlan) throws(LoadError) {
    self.plan = plan
    run = try WorkloadRun(plan)
  }

  /// Ends the load early.
  func stop() { run.stop() }

  /// - Parameters:
  ///   - begun: told when operations begin to be due.
  ///   - second: told after each second.
  func measure(
    begun: @escaping @Sendable () -> Void, _ second: @escaping @Sendable (SecondReport) -> Void
  ) async throws -> (RunReport, [HistoryEntry]) {
    let report: RunReport = try await withCheckedThrowingContinuation { continuation in
      BackgroundThread.start {
        continuation.resume(with: Result { try self.measureHere(begun, second) })
      }
    }
    return (report, history.withLock { $0 })
  }

  private func measureHere(
    _ begun: @escaping @Sendable () -> Void, _ second: @escaping @Sendable (SecondReport) -> Void
  ) throws -> RunReport {
    var events = LoadEvents()
    events.begun = begun
    events.second = second
    events.history = { (entries) throws(LoadError) in self.history.withLock { $0 += entries } }
    events.transactions = { (ended) throws(LoadError) in self.traces.withLock { $0 += ended } }
    return try run.run(events)
  }
}
