import Dispatch
import Testing

/// Each suite in here has the trait `sideBySide` or `alone`, and runs its own tests one after the other.
@Suite struct RealProcesses {}

extension Trait where Self == MachineShare {
  /// For suites that mostly wait: for processes, elections and timeouts.
  static var sideBySide: Self { MachineShare(slots: 1) }
  /// For suites that offer many writes a second, or that no leader changes by itself.
  static var alone: Self { MachineShare(slots: MachineShare.slotCount) }
}

/// Bounds how many suites run at once. A suite waits before its first test, so the log gives each test's own time.
struct MachineShare: SuiteTrait, TestScoping {
  fileprivate static let slotCount = 3
  private static let machine = Slots(free: slotCount)
  private static let executor = BlockingExecutor()

  let slots: Int

  func provideScope(
    for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
  ) async throws {
    await Self.machine.take(slots)
    do {
      try await withTaskExecutorPreference(slots < Self.slotCount ? Self.executor : nil) { try await function() }
    } catch {
      Issue.record(error)
    }
    await Self.machine.release(slots)
  }
}

private actor Slots {
  private var free: Int
  private var waiting: [(count: Int, continuation: CheckedContinuation<Void, Never>)] = []

  init(free: Int) { self.free = free }

  func take(_ count: Int) async {
    await withCheckedContinuation { continuation in
      waiting.append((count, continuation))
      admit()
    }
  }

  func release(_ count: Int) {
    free += count
    admit()
  }

  private func admit() {
    while let index = waiting.firstIndex(where: { $0.count <= free }) {
      let next = waiting.remove(at: index)
      free -= next.count
      next.continuation.resume()
    }
  }
}

/// A test blocks its thread while a command runs, and Swift has only one thread for each core.
private final class BlockingExecutor: TaskExecutor {
  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    // Unlike a concurrent queue, a serial one gets a thread even if all others are blocked.
    DispatchQueue(label: "test").async { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}
