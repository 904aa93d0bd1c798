package import Environment
package import OS
internal import Synchronization

/// One start of a user's command, which another task can kill.
package struct CommandTask: Sendable {
  private final class Fate: Sendable {
    let isKilled = Atomic(false)
  }

  private let fate = Fate()
  private let task: Task<(end: CommandEnd, output: String), Never>

  /// Starts it, as ``CommandOutput/run(_:timeout:keeps:echoes:)`` does.
  package init(_ command: UserCommand, timeout: Span?, keeps: Bool, echoes: Bool = true) {
    var killable = command
    killable.endsAbruptly = { [fate] in fate.isKilled.load(ordering: .acquiring) || command.endsAbruptly() }
    task = Task { [killable] in await CommandOutput.run(killable, timeout: timeout, keeps: keeps, echoes: echoes) }
  }

  package var isStopping: Bool { task.isCancelled }

  /// Stops the command if the caller is cancelled.
  package func wait() async -> (end: CommandEnd, output: String) {
    await withTaskCancellationHandler(operation: { await task.value }, onCancel: task.cancel)
  }

  /// Gives no warning, and returns when the command is dead. False if it ended by itself first.
  @discardableResult package nonisolated(nonsending) func kill() async -> Bool {
    fate.isKilled.store(true, ordering: .releasing)
    return await stop()
  }

  /// The same with SIGTERM first.
  package nonisolated(nonsending) func stop() async -> Bool {
    task.cancel()
    return await task.value.end == .stopped
  }
}
