internal import CallAnalysis
internal import Environment
internal import Glibc
internal import OS
internal import Synchronization

/// The run of the user's command that is under way, so that a fault can pause or end it.
final class RunningCommand: Sendable {
  private struct State {
    var current: (task: CommandTask, endpoint: ApplicationEndpoint)?
    var keeper: ProcessIdentity?
    var paused: Set<ProcessIdentity> = []
    var isDown = false
  }

  private static let patience = Duration.seconds(10)

  private let state = Mutex(State())
  private let killCount = Atomic(0)

  var kills: Int { killCount.load(ordering: .relaxed) }

  /// A fault forbids the next run.
  var isDown: Bool {
    get { state.withLock { $0.isDown } }
    set { state.withLock { $0.isDown = newValue } }
  }

  /// The end is nil if a fault ended it.
  func run(_ command: UserCommand, by plan: ApplicationPlan, at endpoint: ApplicationEndpoint) async -> (
    end: CommandEnd?, output: String
  ) {
    var watched = command
    watched.started = { [self] pid in state.withLock { $0.keeper = ProcessIdentity(livingPid: pid) } }
    let task = CommandTask(watched, timeout: plan.isService ? nil : plan.commandTimeout, keeps: plan.keepsOutput)
    state.withLock { $0.current = (task, endpoint) }
    let (end, output) = await task.wait()
    return (end == .stopped && !Task.isCancelled ? nil : end, output)
  }

  /// Waits for a call, because a command that is still starting has nothing to lose. A run that ends first is no kill.
  func kill() async throws {
    guard let endpoint = state.withLock({ $0.current?.endpoint }) else { return }
    let deadline = ContinuousClock.now + Self.patience
    var calls = await endpoint.dataCalls
    while .now < deadline {
      try await TaskTimer.sleep(for: .milliseconds(1))
      guard await endpoint.dataCalls > calls else { continue }
      if await end(abruptly: true) {
        killCount.add(1, ordering: .relaxed)
        return
      }
      calls = await endpoint.dataCalls
    }
  }

  /// Returns when the run is over. False if it ended by itself first.
  func end(abruptly: Bool) async -> Bool {
    guard let task = state.withLock({ $0.current?.task }) else { return false }
    return abruptly ? await task.kill() : await task.stop()
  }

  /// Stops all processes of the run, also those that it forks meanwhile. False if it has none, or one goes on.
  func pause() async throws -> Bool {
    let deadline = ContinuousClock.now + Self.patience
    while .now < deadline {
      guard let keeper = state.withLock({ $0.keeper }), keeper.isAlive else { return false }
      let processes = CommandKeeper.descendants(of: keeper.pid).compactMap { ProcessIdentity(livingPid: $0) }
      let known = state.withLock { $0.paused }
      if processes.allSatisfy({ known.contains($0) && $0.isPaused }) { return !processes.isEmpty }
      state.withLock { $0.paused.formUnion(processes) }
      for process in processes { Glibc.kill(process.pid, SIGSTOP) }
      try await TaskTimer.sleep(for: ApplicationAim.lookInterval)
    }
    return false
  }

  func resume() {
    state.withLock { state in
      for process in state.paused where process.isAlive { Glibc.kill(process.pid, SIGCONT) }
      state.paused = []
    }
  }
}
