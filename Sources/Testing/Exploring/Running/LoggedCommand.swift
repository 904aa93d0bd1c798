internal import Environment
internal import Glibc
internal import OS

/// A user's command whose output goes to a file, and that can be killed without warning.
struct LoggedCommand {
  let path: String

  func run(_ words: [String], _ variables: [String: String], timeout: Span) async -> CommandResult {
    let start = ContinuousClock.now
    let wrapper = ["/bin/sh", "-c", #"echo $$ >"$0.pid"; exec "$@" >"$0" 2>&1"#, path]
    let end = await UserCommand(words: wrapper + words, variables: variables).run(timeout: timeout)
    defer { for file in [path, path + ".pid"] { unlink(file) } }
    return CommandResult(end: end, output: lastOutput, seconds: start.duration(to: .now) / .seconds(1))
  }

  /// The command leads a process group.
  func kill() {
    guard let leader = Files.text(path + ".pid").flatMap({ pid_t($0.dropLast()) }), leader > 1 else { return }
    killpg(leader, SIGKILL)
  }

  private var lastOutput: String {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { return "" }
    defer { close(file) }
    var bytes = [UInt8](repeating: 0, count: ExploreLimits.outputBytesMax)
    let count = pread(file, &bytes, bytes.count, max(0, Files.size(path) - bytes.count))
    return String(decoding: bytes.prefix(max(0, count)), as: UTF8.self)
  }
}
