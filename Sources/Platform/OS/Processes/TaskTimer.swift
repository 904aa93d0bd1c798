internal import NIOCore
internal import NIOPosix

/// Sleeping for tasks, with a timer that counts from now.
///
/// `Task.sleep` waits for a moment of the system's clock instead. That moment never comes where this process is shown
/// another clock, as by `faketime` in a test suite.
public enum TaskTimer {
  /// Throws `CancellationError` at once when the task is cancelled.
  public static func sleep(for duration: Duration) async throws {
    try Task.checkCancellation()
    let timer = MultiThreadedEventLoopGroup.singleton.next().scheduleTask(in: TimeAmount(max(.zero, duration))) {}
    try await withTaskCancellationHandler {
      do { try await timer.futureResult.get() } catch { throw CancellationError() }
    } onCancel: {
      timer.cancel()
    }
  }

  public static func sleep(until moment: ContinuousClock.Instant) async throws { try await sleep(for: moment - .now) }
}
