internal import Glibc

/// A thread for one piece of work.
public enum BackgroundThread {
  private final class Box {
    let body: @Sendable () -> Void
    init(_ body: @escaping @Sendable () -> Void) { self.body = body }
  }

  /// Runs work that blocks for long, so that it holds none of the few threads that tasks share.
  package static func run<Success: Sendable, Failure>(
    _ body: @escaping @Sendable () throws(Failure) -> Success
  ) async throws(Failure) -> Success {
    let result: Result<Success, Failure> = await withCheckedContinuation { continuation in
      start { continuation.resume(returning: Result(catching: body)) }
    }
    return try result.get()
  }

  public static func start(_ body: @escaping @Sendable () -> Void) {
    var thread = pthread_t()
    let argument = Unmanaged.passRetained(Box(body)).toOpaque()
    let code = pthread_create(
      &thread, nil,
      { argument in
        Unmanaged<Box>.fromOpaque(argument!).takeRetainedValue().body()
        return nil
      }, argument)
    guard code == 0 else { fatalError("The system has no thread left (\(code)).") }
    pthread_detach(thread)
  }
}
