internal import Glibc
internal import OS

/// Runs the command that prints the master keys. Its standard error is this process's.
enum KeyCommand {
  static func output(of line: String, bytesMax: Int, timeoutMs: Int = 30_000) throws(KeyRingError) -> String {
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 else { throw failure("could not start: no file descriptor is free") }
    for end: Int32 in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    defer { close(ends[0]) }
    let child: pid_t = try start(line, output: ends[1])
    let deadline: ContinuousClock.Instant = ContinuousClock.now + .milliseconds(timeoutMs)
    var bytes: [UInt8] = []
    var status: Int32 = 0
    while waitpid(child, &status, WNOHANG) == 0 {
      guard bytes.count <= bytesMax, ContinuousClock.now < deadline else {
        kill(-child, SIGKILL)
        waitpid(child, &status, 0)
        throw failure(bytes.count > bytesMax ? "printed too much" : "did not end within \(timeoutMs) ms")
      }
      usleep(5_000)
      bytes += available(in: ends[0], bytesMax: bytesMax)
    }
    guard status == 0 else {
      throw failure(status & 0x7F == 0 ? "ended with status \(status >> 8)" : "was ended by signal \(status & 0x7F)")
    }
    return String(decoding: bytes + available(in: ends[0], bytesMax: bytesMax), as: UTF8.self)
  }

  /// Never waits: a daemon that the command started may keep the pipe open.
  private static func available(in descriptor: Int32, bytesMax: Int) -> [UInt8] {
    var request: pollfd = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    guard poll(&request, 1, 0) > 0 else { return [] }
    var bytes: [UInt8] = [UInt8](repeating: 0, count: bytesMax)
    let count: Int = read(descriptor, &bytes, bytesMax)
    return Array(bytes[..<max(count, 0)])
  }

  /// Starts it in a process group of its own, and closes `output`.
  private static func start(_ line: String, output: Int32) throws(KeyRingError) -> pid_t {
    defer { close(output) }
    do {
      return try Program(executable: "/bin/sh", arguments: ["-c", line])
        .spawn(output: .descriptor(output), errors: .descriptor(2), in: .ownGroup)
    } catch {
      throw failure("failed: \(error)")
    }
  }

  private static func failure(_ what: String) -> KeyRingError {
    KeyRingError("the master key command \(what): run it by hand; it must print the key and ask nothing")
  }
}
