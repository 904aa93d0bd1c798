internal import CallAnalysis
internal import Environment
internal import OS
internal import Synchronization

/// The run of the user's command that is under way, so that a fault can kill it.
final class RunningCommand: Sendable {
  private static let patience = Duration.seconds(10)

  private let current = Mutex<(task: CommandTask, endpoint: ApplicationEndpoint)?>(nil)
  private let killCount = Atomic(0)

  var kills: Int { killCount.load(ordering: .relaxed) }

  /// The end is nil if a fault killed it.
  func run(_ command: UserCommand, by plan: ApplicationPlan, at endpoint: ApplicationEndpoint) async -> (
    end: CommandEnd?, output: String
  ) {
    let task = CommandTask(command, timeout: plan.isService ? nil : plan.commandTimeout, keeps: plan.keepsOutput)
    current.withLock { $0 = (task, endpoint) }
    let (end, output) = await task.wait()
    return (end == .stopped && !Task.isCancelled ? nil : end, output)
  }

  /// Waits for a call, because a command that is still starting has nothing to lose. A run that ends first is no kill.
  func kill() async throws {
    guard let endpoint = current.withLock({ $0?.endpoint }) else { return }
    let deadline = ContinuousClock.now + Self.patience
    var calls = await endpoint.dataCalls
    while .now < deadline {
      try await TaskTimer.sleep(for: .milliseconds(1))
      guard await endpoint.dataCalls > calls else { continue }
      if let task = current.withLock({ $0?.task }), await task.kill() {
        killCount.add(1, ordering: .relaxed)
        return
      }
      calls = await endpoint.dataCalls
    }
  }
}
