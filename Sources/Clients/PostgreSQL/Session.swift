internal import Glibc

/// Threads with a connection each. A job runs on whichever is free first; with one connection jobs run in their order.
/// Threads and connections are made when jobs wait for them, never more than the bound, and end when nobody needs them.
///
/// A connection that was lost may mean that another server has taken over. So all connections that were opened before it
/// are replaced, too: none is left at a server that no longer counts.
///
/// `@unchecked Sendable`: `mutex` protects `state`; a connection belongs to its thread.
package final class Session: @unchecked Sendable {
  private typealias Job = (inout Opened?) -> Void

  /// A connection, and how many had been lost before it was opened.
  private struct Opened {
    var connection: Connection
    var losses: Int
  }

  private struct State {
    var queue: [Job] = []
    var threads = 0
    /// Threads that wait for a job.
    var idle = 0
    var losses = 0
    var isEnding = false
  }

  /// How long a connection is kept without a job. The last one stays.
  static let idleSecondsMax = 30

  private let target: PostgresTarget
  private let connectionsMax: Int
  private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
  private let wakeUp = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
  private var state = State()

  package init(_ target: PostgresTarget, connectionsMax: Int = 1) {
    precondition(connectionsMax > 0, "A session has a connection.")
    self.target = target
    self.connectionsMax = connectionsMax
    mutex.initialize(to: pthread_mutex_t())
    wakeUp.initialize(to: pthread_cond_t())
    pthread_mutex_init(mutex, nil)
    var attributes = pthread_condattr_t()
    pthread_condattr_init(&attributes)
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
    pthread_cond_init(wakeUp, &attributes)
    pthread_condattr_destroy(&attributes)
  }

  deinit {
    pthread_cond_destroy(wakeUp)
    pthread_mutex_destroy(mutex)
    wakeUp.deallocate()
    mutex.deallocate()
  }

  /// Runs `job` on a thread. A connection that was lost in it is dropped; the job is not repeated.
  package func run<Value: Sendable>(_ job: @escaping @Sendable (Connection) throws -> Value) async throws -> Value {
    try await withCheckedThrowingContinuation { continuation in
      let isQueued = enqueue { [self] opened in
        continuation.resume(with: Result { try carryOut(job, &opened) })
      }
      if !isQueued {
        continuation.resume(throwing: PostgresError(kind: .connection, message: "the connection was ended"))
      }
    }
  }

  /// Closes the connections after what is queued.
  package func end() {
    locked { $0.isEnding = true }
    pthread_cond_broadcast(wakeUp)
  }

  private func locked<Value>(_ body: (inout State) -> Value) -> Value {
    pthread_mutex_lock(mutex)
    defer { pthread_mutex_unlock(mutex) }
    return body(&state)
  }

  // MARK: Jobs

  private func carryOut<Value>(_ job: (Connection) throws -> Value, _ opened: inout Opened?) throws -> Value {
    let losses = locked { $0.losses }
    if opened?.losses != losses { opened = nil }
    do {
      let current = try opened ?? Opened(connection: Connection(target), losses: losses)
      opened = current
      return try job(current.connection)
    } catch {
      if (error as? PostgresError)?.isConnectionLost == true {
        // Of those that are lost together, one replaces all.
        if opened != nil { locked { if $0.losses == losses { $0.losses += 1 } } }
        opened = nil
      }
      throw error
    }
  }

  private func enqueue(_ job: @escaping Job) -> Bool {
    let (isQueued, needsThread) = locked { state -> (Bool, Bool) in
      guard !state.isEnding else { return (false, false) }
      state.queue.append(job)
      let needsThread = state.queue.count > state.idle && state.threads < connectionsMax
      if needsThread { state.threads += 1 }
      return (true, needsThread)
    }
    if needsThread { startThread() } else { pthread_cond_signal(wakeUp) }
    return isQueued
  }

  // MARK: Threads

  /// The thread holds the session until it ends.
  private func startThread() {
    var thread = pthread_t()
    let started = pthread_create(
      &thread, nil,
      { context in
        Unmanaged<Session>.fromOpaque(context!).takeRetainedValue().runJobs()
        return nil
      }, Unmanaged.passRetained(self).toOpaque())
    guard started == 0 else {
      fatalError("A thread for PostgreSQL did not start: \(String(cString: strerror(started))).")
    }
    pthread_detach(thread)
  }

  private func runJobs() {
    var opened: Opened?
    while let job = next() { job(&opened) }
  }

  /// Nil where the thread is to end.
  private func next() -> Job? {
    pthread_mutex_lock(mutex)
    defer { pthread_mutex_unlock(mutex) }
    while state.queue.isEmpty {
      guard !state.isEnding, waitForJob() || state.threads == 1 || !state.queue.isEmpty else {
        state.threads -= 1
        return nil
      }
    }
    return state.queue.removeFirst()
  }

  /// Returns whether it was woken within the time. `mutex` is held before and after.
  private func waitForJob() -> Bool {
    var deadline = timespec()
    clock_gettime(CLOCK_MONOTONIC, &deadline)
    deadline.tv_sec += Self.idleSecondsMax
    state.idle += 1
    defer { state.idle -= 1 }
    return pthread_cond_timedwait(wakeUp, mutex, &deadline) == 0
  }
}
