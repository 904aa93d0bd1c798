internal import CallAnalysis
internal import Environment
internal import OS
internal import Synchronization

/// The run of the user's command that is under way, so that a fault can kill it.
final class RunningCommand: Sendable {
  private struct Run {
    var task: Task<(end: CommandEnd, output: String), Never>
    var endpoint: ApplicationEndpoint
    var isDoomed = false
  }

  private static let patience = Duration.seconds(10)

  private let current = Mutex<Run?>(nil)
  private let killCount = Atomic(0)

  var kills: Int { killCount.load(ordering: .relaxed) }

  /// The end is nil if a fault killed it.
  func run(_ command: UserCommand, by plan: ApplicationPlan, at endpoint: ApplicationEndpoint) async -> (
    end: CommandEnd?, output: String
  ) {
    var command = command
    command.endsAbruptly = { self.current.withLock { $0?.isDoomed == true } }
    let task = Task { [command] in
      await CommandOutput.run(command, timeout: plan.isService ? nil : plan.commandTimeout, keeps: plan.keepsOutput)
    }
    current.withLock { $0 = Run(task: task, endpoint: endpoint) }
    let (end, output) = await withTaskCancellationHandler(operation: { await task.value }, onCancel: task.cancel)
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
      let task = current.withLock { run in
        run?.isDoomed = true
        return run?.task
      }
      task?.cancel()
      if await task?.value.end == .stopped {
        killCount.add(1, ordering: .relaxed)
        return
      }
      calls = await endpoint.dataCalls
    }
  }
}
