internal import OS
internal import Synchronization

/// What becomes of work when its task is cancelled.
enum OnCancel {
  /// Waits for the end of `body`, which hears nothing of a cancellation: what changes a cluster must not stay half done.
  static func finish<Value: Sendable>(
    _ body: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    try await Task { try await body() }.value
  }

  /// Throws `CancellationError` at once where the task is cancelled. `body` then goes on by itself, and nobody waits for
  /// it: for questions, and for long work that needs nobody.
  static func abandon<Value: Sendable>(
    _ body: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    let answer = Answer<Value>()
    return try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { continuation in
        answer.await(continuation)
        Task {
          do { answer.give(.success(try await body())) } catch { answer.give(.failure(error)) }
        }
      }
    } onCancel: {
      answer.give(.failure(CancellationError()))
    }
  }

  /// Also abandons `body`, and throws, when the time is over.
  static func abandon<Value: Sendable>(
    after limit: Duration, _ body: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    try await withThrowingTaskGroup(of: Value?.self) { group in
      defer { group.cancelAll() }
      group.addTask { try await abandon(body) }
      group.addTask {
        try await TaskTimer.sleep(for: limit)
        return nil
      }
      guard case let value?? = try await group.next() else { throw DrillError("no answer came within \(limit)") }
      return value
    }
  }

  /// The first answer, for the one who waits for it.
  private final class Answer<Value: Sendable>: Sendable {
    private struct State {
      var waiting: CheckedContinuation<Value, any Error>?
      var given: Result<Value, any Error>?
      var isOver = false
    }

    private let state = Mutex(State())

    func await(_ continuation: CheckedContinuation<Value, any Error>) {
      state.withLock { $0.waiting = continuation }
      resume()
    }

    func give(_ result: Result<Value, any Error>) {
      state.withLock { if $0.given == nil { $0.given = result } }
      resume()
    }

    private func resume() {
      let ready = state.withLock { state -> State? in
        guard !state.isOver, state.waiting != nil, state.given != nil else { return nil }
        state.isOver = true
        return state
      }
      if let waiting = ready?.waiting, let given = ready?.given { waiting.resume(with: given) }
    }
  }
}
