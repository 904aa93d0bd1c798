internal import Environment
internal import Glibc
internal import OS

/// A command that gets the event on standard input, and answers on standard output.
struct CommandFunction: TriggerFunction {
  let command: @Sendable () -> UserCommand
  let timeoutMs: Int

  func call(_ event: [UInt8], id: String) async -> FunctionOutcome {
    var input: [Int32] = [-1, -1]
    var output: [Int32] = [-1, -1]
    guard pipe(&input) == 0, pipe(&output) == 0 else {
      for end in input { close(end) }
      return .unreachable("cannot create a pipe; too many files are open")
    }
    BackgroundThread.start { [end = input[1]] in Self.write(event, to: end) }
    let reading: Task<[UInt8], Never> = Task { [end = output[0]] in
      await withCheckedContinuation { done in BackgroundThread.start { done.resume(returning: Self.read(end)) } }
    }
    let end: CommandEnd = await redirected(input[0], output[1]).run(timeout: .milliseconds(UInt64(timeoutMs)))
    // This ends both threads.
    close(input[0])
    close(output[1])
    let answer: [UInt8] = await reading.value
    if case .notStarted(let reason) = end { return .unreachable(reason) }
    if answer.count > TriggerLimits.payloadBytesMax { return .failed(reason: "the answer is larger than 6 MiB") }
    return end.isSuccess ? .answered(answer) : .failed(reason: "the command \(end.text)", detail: answer)
  }

  /// The keeper passes on no descriptors, so a shell opens the pipes. The user's words stay arguments.
  private func redirected(_ input: Int32, _ output: Int32) -> UserCommand {
    let command = command()
    let script: String = "exec \"$@\" </proc/\(getpid())/fd/\(input) >/proc/\(getpid())/fd/\(output)"
    return UserCommand(words: ["/bin/sh", "-c", script, "gantry"] + command.words, variables: command.variables)
  }

  /// A command need not read its event, so a failure is no error.
  private static func write(_ bytes: [UInt8], to descriptor: Int32) {
    try? Files.write(bytes, to: descriptor, "the event")
    close(descriptor)
  }

  /// Stops a little beyond the bound of an answer.
  private static func read(_ descriptor: Int32) -> [UInt8] {
    defer { close(descriptor) }
    var bytes: [UInt8] = []
    var chunk: [UInt8] = [UInt8](repeating: 0, count: 4_096)
    while bytes.count <= TriggerLimits.payloadBytesMax {
      let count: Int = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count > 0 { bytes += chunk[..<count] } else if count == 0 || errno != EINTR { break }
    }
    return bytes
  }
}
