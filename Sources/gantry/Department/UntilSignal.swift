internal import Dispatch
internal import Runtime
internal import Synchronization

/// Runs `body` until it ends, or a signal cancels it. `Signals.prepare()` must have been called.
///
/// - Parameter patienceSeconds: how long a cancelled body is waited for.
func untilSignal(patienceSeconds: Int, _ body: @escaping @Sendable () async throws -> Void) throws {
  let failure: Mutex<(any Error)?> = Mutex(nil)
  let hasEnded: DispatchSemaphore = DispatchSemaphore(value: 0)
  let task: Task<Void, Never> = Task {
    do {
      try await body()
    } catch {
      if !(error is CancellationError) { failure.withLock { $0 = error } }
    }
    hasEnded.signal()
    Signals.stop(because: "ended")
  }
  _ = Signals.wait()
  task.cancel()
  _ = hasEnded.wait(timeout: .now() + .seconds(patienceSeconds))
  if let error: any Error = failure.withLock({ $0 }) { throw error }
}
