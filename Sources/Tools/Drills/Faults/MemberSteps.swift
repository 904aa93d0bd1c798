internal import Supervisor
internal import Synchronization

/// The drill's steps that add, drain or replace a node. A cancelled drill does not wait for such a step at once, because
/// another fault may hold it up. It waits after it has undone the faults.
final class MemberSteps: Sendable {
  typealias Step = @Sendable (MemberCommands) async throws -> MemberCommands.Report

  private let abandoned: Mutex<[Task<MemberCommands.Report, any Error>]> = Mutex([])

  private static let patience: Duration = .seconds(20)

  func run(in folder: DataFolder, _ step: @escaping Step) async throws {
    try Task.checkCancellation()
    let task: Task<MemberCommands.Report, any Error> = Task { try await step(MemberCommands(folder) { _ in }) }
    do {
      _ = try await Unbroken.leave { try await task.value }
    } catch is CancellationError {
      abandoned.withLock { $0.append(task) }
      throw CancellationError()
    }
  }

  /// Waits for the abandoned steps, which would leave a running node that is no member.
  func finish(in folder: DataFolder, _ notes: @escaping @Sendable (String) -> Void) async {
    let tasks: [Task<MemberCommands.Report, any Error>] = abandoned.withLock { exchange(&$0, with: []) }
    let deadline: ContinuousClock.Instant = .now + Self.patience
    for task: Task<MemberCommands.Report, any Error> in tasks {
      notes("waiting for a change of members to end")
      let waiting: Task<MemberCommands.Report, any Error> = Task { try await Unbroken.leave { try await task.value } }
      let timer: Task<Void, any Error> = Task {
        try await Task.sleep(until: deadline)
        waiting.cancel()
      }
      defer { timer.cancel() }
      do {
        notes(try await waiting.value.text)
      } catch {
        let cause: String = error is CancellationError ? "is still under way" : "failed: \(error)"
        notes("the change of members \(cause). To finish it, run: \(folder.command("up"))")
      }
    }
  }
}
