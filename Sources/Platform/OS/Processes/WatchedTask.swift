internal import Dispatch
internal import Synchronization

/// Asynchronous work that runs while the main thread takes ``Signals``. They must be blocked before it starts.
package struct WatchedTask<Success: Sendable> {
  private final class Outcome: Sendable {
    let result = Mutex<Result<Success, any Error>?>(nil)
    let isKnown = DispatchSemaphore(value: 0)
  }

  private let outcome = Outcome()
  private let task: Task<Void, Never>

  package init(_ body: @escaping @Sendable () async throws -> Success) {
    task = Task.detached { [outcome] in
      let result: Result<Success, any Error>
      do { result = .success(try await body()) } catch { result = .failure(error) }
      outcome.result.withLock { $0 = result }
      outcome.isKnown.signal()
      Signals.wake()
    }
  }

  /// Nil until the work has ended.
  package var result: Result<Success, any Error>? { outcome.result.withLock { $0 } }

  /// Waits for the end of the work. `atSignal` gets each signal that asks the process to end meanwhile.
  package func value(atSignal: (Int32) -> Void) throws -> Success {
    while true {
      if let result { return try result.get() }
      if let signal = Signals.wait(until: { result != nil }) { atSignal(signal) }
    }
  }

  /// Cancels the work, and waits at most that long for its end.
  package func cancel(patienceSeconds: Int) {
    task.cancel()
    _ = outcome.isKnown.wait(timeout: .now() + .seconds(patienceSeconds))
  }
}
