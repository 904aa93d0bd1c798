/// Waits for changes of tables. They take milliseconds in Gantry, and up to hours in DynamoDB.
extension DynamoClient {
  /// Is told now and then what a call still waits for.
  public typealias WaitProgress = (String) -> Void

  public static let tablePatienceMs = 30 * 60_000
  public static let replicaPatienceMs = 6 * 60 * 60_000

  /// Asks until the condition holds.
  ///
  /// - Parameter goal: as in "waiting for the table orders".
  func wait(
    for goal: String, _ timeoutMs: Int, _ progress: WaitProgress, until condition: () async throws(CallError) -> Bool
  ) async throws(CallError) {
    let start = ContinuousClock.now
    var pace = WaitPace()
    while try await !condition() {
      let waitedMs = Int((ContinuousClock.now - start) / .milliseconds(1))
      guard waitedMs < timeoutMs, !Task.isCancelled else {
        throw .transport(TransportFailure(.timeout, "gave up waiting for \(goal) after \(waitedMs / 1_000) s"))
      }
      if pace.takeReport(waitedMs: waitedMs) { progress("waiting for \(goal), \(waitedMs / 1_000) s so far") }
      try? await TaskTimer.sleep(for: .milliseconds(WaitPace.pauseMs(waitedMs: waitedMs)))
    }
  }

  /// Waits until the table has one of these states. DynamoDB may not know a new table at first.
  func wait(for table: String, toBe wanted: [String], _ timeoutMs: Int, _ progress: WaitProgress)
    async throws(CallError)
  {
    try await wait(for: "the table \(table) to become active in \(region)", timeoutMs, progress) {
      () async throws(CallError) in
      try Self.hasReached(wanted, try await tableStatus(table), of: "The table \(table)")
    }
  }

  /// Throws if waiting is of no use.
  static func hasReached(_ wanted: [String], _ status: String?, of subject: String) throws(CallError) -> Bool {
    guard let status else { return false }
    guard ["DELETING", "ARCHIVING", "ARCHIVED", "CREATION_FAILED"].contains(status) else {
      return wanted.contains(status)
    }
    var failure = ServiceFailure(code: "ResourceInUseException")
    failure.message = "\(subject) is \(status), and will not become active."
    throw .service(failure)
  }
}

/// When a wait asks again, and when it reports.
struct WaitPace {
  private var reportAtMs = 2_000

  private static let pauseMsMin = 5
  private static let pauseMsMax = 5_000
  private static let reportIntervalMsMax = 60_000

  /// A quarter of the time so far: a short wait ends soon after its change, and a long one makes few calls.
  static func pauseMs(waitedMs: Int) -> Int { min(max(waitedMs / 4, pauseMsMin), pauseMsMax) }

  mutating func takeReport(waitedMs: Int) -> Bool {
    guard waitedMs >= reportAtMs else { return false }
    reportAtMs = waitedMs + min(waitedMs, Self.reportIntervalMsMax)
    return true
  }
}
