internal import Client
internal import Environment
internal import OS
internal import Synchronization

/// Tries one probe regularly, one try at a time.
final class ProbeWatch: Sendable {
  private let probe: DrillProbe
  private let record: Mutex<[CommandRun]> = Mutex([])

  init(_ probe: DrillProbe) { self.probe = probe }

  var tries: [CommandRun] { record.withLock { $0 } }
  var hasSucceeded: Bool { tries.contains { $0.failure == nil } }

  /// Whether it has not succeeded since `start`, and still may within its longest gap. Times are in seconds.
  func isUndecided(since start: Double, at now: Double) -> Bool {
    guard let success: CommandRun = tries.last(where: { $0.failure == nil }) else { return false }
    return success.toSeconds < start && (now - success.toSeconds) * 1_000 <= probe.gapMax.milliseconds
  }

  /// Until the task is cancelled.
  func run(_ variables: [String: String], _ http: HTTPClient, since origin: ContinuousClock.Instant) async {
    while !Task.isCancelled {
      let start: ContinuousClock.Instant = .now
      let failure: String? = await attempt(variables, http)
      guard !Task.isCancelled else { return }
      let done: CommandRun = CommandRun(
        fromSeconds: Clocks.seconds(start - origin), toSeconds: Clocks.seconds(ContinuousClock.now - origin),
        failure: failure)
      record.withLock { $0.append(done) }
      try? await TaskTimer.sleep(until: start + .nanoseconds(probe.every.nanoseconds))
    }
  }

  /// Returns why it failed.
  private func attempt(_ variables: [String: String], _ http: HTTPClient) async -> String? {
    switch probe.subject {
    case .command(let line):
      let end: CommandEnd = await UserCommand.shell(line, variables, isSilent: true).run(timeout: probe.timeout)
      return end.isSuccess ? nil : end.text
    case .page(let endpoint, let path):
      do {
        let status: Int = try await http.get(path, from: endpoint, timeoutMs: Int(probe.timeout.milliseconds)).status
        return (200...299).contains(status) ? nil : "got status \(status)"
      } catch {
        return "got no answer (\(error))"
      }
    }
  }
}
