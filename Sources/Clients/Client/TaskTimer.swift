internal import NIOCore
internal import NIOPosix
internal import OS

/// Sleeping for tasks, with a timer that counts from now.
///
/// `Task.sleep` waits for a moment of the system's clock instead. That moment never comes where this process is shown
/// another clock, as by `faketime` in a test suite.
public enum TaskTimer {
  /// Throws `CancellationError` at once when the task is cancelled.
  public static func sleep(for duration: Duration) async throws {
    try Task.checkCancellation()
    let (seconds, attoseconds) = duration.components
    let time = TimeAmount.nanoseconds(seconds * 1_000_000_000 + attoseconds / 1_000_000_000)
    let timer = MultiThreadedEventLoopGroup.singleton.next().scheduleTask(in: time) {}
    try await withTaskCancellationHandler {
      do { try await timer.futureResult.get() } catch { throw CancellationError() }
    } onCancel: {
      timer.cancel()
    }
  }
}

extension Pause {
  package static func task(milliseconds count: Int) async { try? await TaskTimer.sleep(for: .milliseconds(count)) }
}
