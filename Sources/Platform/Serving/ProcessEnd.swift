import Glibc
import OS
import Synchronization

/// Why a serving process ends. Its main thread calls `Signals.block(for: .service)` first, and then waits here.
package enum ProcessEnd: Sendable {
  /// SIGTERM: this process alone stops, and others go on.
  case asked
  /// SIGINT: everything stops (Ctrl-C reaches a whole process group), so that nothing need be handed over.
  case interrupted
  case failed(String)

  private static let failure = Mutex<String?>(nil)

  package var reason: String {
    switch self {
    case .asked: "asked to"
    case .interrupted: "interrupted"
    case .failed(let reason): reason
    }
  }

  /// Waits for a signal or for ``stop(because:)``. Meanwhile a process at rest returns memory to the system.
  package static func wait(until isDone: () -> Bool = { false }) -> ProcessEnd {
    var memory = IdleMemory()
    let signal = Signals.wait(whenIdle: { memory.look() }, until: isDone)
    if let reason = failure.withLock({ $0 }) { return .failed(reason) }
    return signal == SIGINT ? .interrupted : .asked
  }

  /// Ends the wait from any thread. The first reason counts.
  package static func stop(because reason: String) {
    failure.withLock { $0 = $0 ?? reason }
    kill(getpid(), SIGTERM)
  }

  /// Runs `body` until it ends, or a signal cancels it.
  ///
  /// - Parameter ifLate: runs if the cancelled body has not ended after `patienceSeconds`.
  @discardableResult package static func run(
    patienceSeconds: Int, _ body: @escaping @Sendable () async throws -> Void, ifLate: () -> Void = {}
  ) throws -> ProcessEnd {
    let task = WatchedTask(body)
    let end = wait { task.result != nil }
    task.cancel(patienceSeconds: patienceSeconds)
    if task.result == nil { ifLate() }
    if case .failure(let error) = task.result, !(error is CancellationError) { throw error }
    return end
  }
}
