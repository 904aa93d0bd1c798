internal import Glibc
package import OS

/// Runs a short command, to learn whether its program works on this machine.
package enum ProgramTrial {
  private static let timeoutMs = 30_000
  private static let outputBytesMax = 4_096

  /// Returns the beginning of what the command printed. Throws if it ends with another status.
  @discardableResult
  package static func run(_ program: String, _ arguments: String..., status: Int32 = 0) throws(CommandError) -> String {
    let pipe = try DetachedSupervisor.lifeline()
    defer { for end in [pipe.reading, pipe.writing] { close(end) } }
    let child = try Program(executable: program, arguments: arguments).start(output: .descriptor(pipe.writing))
    if !Termination.waitUntilDead([child], timeoutMs: timeoutMs) { kill(-child.pid, SIGKILL) }
    let end = Termination.wait(for: child.pid)

    var bytes = [UInt8](repeating: 0, count: outputBytesMax)
    _ = fcntl(pipe.reading, F_SETFL, O_NONBLOCK)
    let count = read(pipe.reading, &bytes, outputBytesMax)
    let output = String(decoding: bytes.prefix(max(count, 0)), as: UTF8.self)
    guard end == status << 8 else {
      let lastLine = output.split(separator: "\n").last.map { ": \($0)" } ?? ""
      throw CommandError("\(program) \(Termination.describe(end))\(lastLine)")
    }
    return output
  }
}
