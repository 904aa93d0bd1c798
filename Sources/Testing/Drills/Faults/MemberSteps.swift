internal import Admin
internal import OS
internal import Synchronization
internal import Topology

/// The drill's steps that add, drain or replace a node. A cancelled drill does not wait for such a step at once, because
/// another fault may hold it up. It waits after it has undone the faults.
final class MemberSteps: Sendable {
  typealias Step = @Sendable (MemberCommands) async throws -> MemberCommands.Report
  private typealias Running = Task<MemberCommands.Report, any Error>

  /// Those that failed, or that nobody waits for any more.
  private let unfinished: Mutex<[Running]> = Mutex([])

  private static let patience: Duration = .seconds(20)

  func run(in folder: DataFolder, _ step: @escaping Step) async throws {
    try Task.checkCancellation()
    let task: Running = Task { try await step(MemberCommands(folder) { _ in }) }
    do {
      _ = try await OnCancel.abandon { try await task.value }
    } catch {
      unfinished.withLock { $0.append(task) }
      throw error
    }
  }

  /// Waits for the unfinished steps, and clears up after failed ones. Either would leave a running node that is no member.
  func finish(in folder: DataFolder, _ notes: @escaping @Sendable (String) -> Void) async {
    let tasks: [Running] = unfinished.withLock { exchange(&$0, with: []) }
    guard !tasks.isEmpty else { return }
    notes("waiting for a change of members to end")
    let ending: Task<Void, any Error> = Task {
      try await OnCancel.abandon {
        var hasFailed: Bool = false
        for task: Running in tasks {
          do { notes(try await task.value.text) } catch {
            notes("the change of members failed: \(error)")
            hasFailed = true
          }
        }
        if hasFailed { try await MemberCommands(folder, progress: notes).finishBrokenOff() }
      }
    }
    let timer: Task<Void, any Error> = Task {
      try await TaskTimer.sleep(for: Self.patience)
      ending.cancel()
    }
    defer { timer.cancel() }
    guard case .failure(let error) = await ending.result else { return }
    let cause: String = error is CancellationError ? "is still under way" : "was not cleared up: \(error)"
    notes("the change of members \(cause). To finish it, run: \(folder.command("up"))")
  }
}
