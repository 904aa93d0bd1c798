internal import Glibc
internal import OS
internal import Synchronization

/// Runs an asynchronous body to its end, like ``blocking(_:)``, while this thread takes the signals that ask the process
/// to end. They must be blocked (``SignalLoop/block()``).
///
/// - Parameter interrupted: runs at the first of them; then the process exits with the status that shells give that signal.
func interruptible<Success: Sendable>(
  body: @escaping @Sendable () async throws(CommandError) -> Success, interrupted: () -> Void
) throws(CommandError) -> Success {
  let outcome = SharedOutcome<Success>()
  Task.detached {
    do throws(CommandError) {
      let success = try await body()
      outcome.set(.success(success))
    } catch {
      outcome.set(.failure(error))
    }
    SignalLoop.wake()
  }
  while true {
    if let result = outcome.get() { return try result.get() }
    guard let signal = SignalLoop.next() else { continue }
    interrupted()
    exit(128 + signal)
  }
}

private final class SharedOutcome<Success: Sendable>: Sendable {
  private let result = Mutex<Result<Success, CommandError>?>(nil)

  func set(_ value: Result<Success, CommandError>) { result.withLock { $0 = value } }

  func get() -> Result<Success, CommandError>? { result.withLock { $0 } }
}
