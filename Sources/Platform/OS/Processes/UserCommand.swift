package import Environment
internal import Glibc

/// How a user's command ended.
package enum CommandEnd: Sendable, Equatable {
  case exited(Int32)
  case timedOut
  /// Its task was cancelled.
  case stopped
  case notStarted(String)

  package var isSuccess: Bool { self == .exited(0) }

  package var text: String {
    switch self {
    case .exited(let status): "exited with \(status)"
    case .timedOut: "timed out"
    case .stopped: "was ended by the drill"
    case .notStarted(let reason): "did not start (\(reason))"
    }
  }
}

/// A user's command, run by a ``CommandKeeper``.
package struct UserCommand: Sendable {
  package var words: [String]
  package var variables: [String: String]
  /// By default standard error, so that reports stay apart.
  package var output: Program.Stream
  /// Asked at a time-out or a cancellation. True kills it without warning.
  package var endsAbruptly: @Sendable () -> Bool = { false }
  /// Gets the id of its keeper. The command's processes are the descendants of that one.
  package var started: @Sendable (Int32) -> Void = { _ in }

  package init(words: [String], variables: [String: String], isSilent: Bool = false) {
    self.words = words
    self.variables = variables
    output = isSilent ? .nothing : .descriptor(2)
  }

  package static func shell(_ line: String, _ variables: [String: String], isSilent: Bool = false) -> UserCommand {
    UserCommand(words: ["/bin/sh", "-c", line], variables: variables, isSilent: isSilent)
  }

  /// Returns when the command and all that it started have ended. Cancelling the task ends them.
  package func run(timeout: Span?) async -> CommandEnd {
    guard !Task.isCancelled else { return .stopped }
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      return .notStarted(String(cString: strerror(errno)))
    }
    defer { for end in ends { close(end) } }
    do {
      let keeper = try Program(executable: "/proc/self/exe", arguments: [CommandKeeper.name, "--"] + words)
        .spawn(input: .descriptor(ends[1]), output: output, inheriting: variables)
      started(keeper)
      return await wait(for: keeper, holding: ends[0], timeout: timeout)
    } catch {
      return .notStarted("\(error)")
    }
  }

  private func wait(for keeper: pid_t, holding line: Int32, timeout: Span?) async -> CommandEnd {
    let letGo: @Sendable () -> Void = {
      if endsAbruptly() { _ = send(line, "!", 1, Int32(MSG_NOSIGNAL)) }
      _ = shutdown(line, Int32(SHUT_RDWR))
    }
    let timer: Task<Bool, Never> = Task {
      guard let timeout, (try? await TaskTimer.sleep(for: .nanoseconds(timeout.nanoseconds))) != nil else {
        return false
      }
      letGo()
      return true
    }
    let status: Int32 = await withTaskCancellationHandler(operation: { await exitStatus(of: keeper) }, onCancel: letGo)
    timer.cancel()
    let isLate: Bool = await timer.value
    // With any other status the command had ended by itself.
    guard status == 128 + SIGTERM else { return .exited(status) }
    return isLate ? .timedOut : Task.isCancelled ? .stopped : .exited(status)
  }

  private func exitStatus(of pid: pid_t) async -> Int32 {
    Termination.exitStatus(await BackgroundThread.run { Termination.wait(for: pid) })
  }
}
