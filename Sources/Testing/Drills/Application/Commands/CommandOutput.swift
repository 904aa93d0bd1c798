package import Environment
internal import Glibc
internal import Load
package import OS
internal import ReportKit
internal import Synchronization

/// Passes a command's output on to standard error, and keeps its end for the reports.
package final class CommandOutput: Sendable {
  /// Only the first failed runs keep their output.
  static let runsMax = 5
  private static let bytesMax = 16 << 10
  private static let pipeBytesMax = 1 << 20

  private let echoes: Bool
  private let hasEnded = Atomic(false)

  private init(echoes: Bool) { self.echoes = echoes }

  /// - Parameters:
  ///   - keeps: false leaves the command its terminal, and the output is empty.
  ///   - echoes: false passes nothing on.
  package static func run(_ command: UserCommand, timeout: Span?, keeps: Bool, echoes: Bool = true) async -> (
    end: CommandEnd, output: String
  ) {
    var ends: [Int32] = [0, 0]
    guard keeps, pipe(&ends) == 0 else { return (await command.run(timeout: timeout), "") }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    let (output, source) = (CommandOutput(echoes: echoes), ends[0])
    async let bytes = BackgroundThread.run { output.copy(from: source) }
    var command = command
    command.output = .descriptor(ends[1])
    let end = await command.run(timeout: timeout)
    output.hasEnded.store(true, ordering: .relaxed)
    close(ends[1])
    var text = PrintableText.of(String(decoding: await bytes, as: UTF8.self))
    if let secret = command.variables["AWS_SECRET_ACCESS_KEY"], secret != "local" { text.replace(secret, with: "***") }
    return (end, text)
  }

  /// It does not wait for the end of the pipe, which a process of another user may hold open.
  private func copy(from source: Int32) -> [UInt8] {
    defer { close(source) }
    var kept: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: Self.bytesMax)
    var lateBytes = 0
    while lateBytes < Self.pipeBytesMax {
      let isLate = hasEnded.load(ordering: .relaxed)
      var watched = pollfd(fd: source, events: Int16(POLLIN), revents: 0)
      guard poll(&watched, 1, 100) > 0 else { if isLate { break } else { continue } }
      let count = read(source, &buffer, Self.bytesMax)
      guard count > 0 else { break }
      if echoes { try? Files.write(Array(buffer[..<count]), to: 2, "to standard error") }
      kept = Array((kept + buffer[..<count]).suffix(Self.bytesMax + 1))
      if isLate { lateBytes += count }
    }
    return kept.count > Self.bytesMax ? Array("[…]".utf8) + kept : kept
  }
}
