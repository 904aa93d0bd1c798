internal import Glibc
internal import OS

/// Runs programs that turn a file into text, with one deadline for all. All calls block.
///
/// A socket carries the file and the text, so neither touches a disk. The programs inherit no secrets, and end with this
/// process. Their complaints may quote the file, so nobody hears them.
package struct FilterRunner: Sendable {
  package enum Failure: Error {
    case missing(program: String)
    /// The program was killed or could not start, so another attempt may succeed.
    case interrupted(String)
    /// The program gave up, or crashed.
    case failed(String)
    case tooMuchOutput
    case tooSlow
  }

  /// Exit statuses from here up come from the system, not from the program.
  package static let cannotStart: Int32 = 126
  private static let memoryBytesMax = 2 << 30
  private static let outputBytesMax = 16 << 20

  private let deadline: ContinuousClock.Instant

  package init(secondsMax: Int) { deadline = .now + .seconds(secondsMax) }

  /// - Parameter command: reads all of its input before it writes much.
  package func run(_ command: [String], on input: [UInt8]) throws(Failure) -> [UInt8] {
    let (pid, socket) = try start(command)
    defer { close(socket) }
    let output = Result { () throws(Failure) in try exchange(input, over: socket) }
    if case .failure = output { kill(pid, SIGKILL) }
    let status = Termination.wait(for: pid)
    let bytes = try output.get()
    if status == 0 { return bytes }
    let end = "\(command[0]) \(Termination.describe(status))"
    let isInterrupted = [SIGKILL, SIGTERM].contains(status) || status >> 8 >= Self.cannotStart
    throw isInterrupted ? .interrupted(end) : .failed(end)
  }

  private func start(_ command: [String]) throws(Failure) -> (pid: Int32, socket: Int32) {
    if let name = [command[0], "setpriv", "prlimit"].first(where: { !Program.canRun($0) }) {
      throw .missing(program: name)
    }
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw .interrupted("\(CommandError.system("cannot make a socket for \(command[0])", errno))")
    }
    defer { close(ends[1]) }
    let bounds = ["--pdeathsig=KILL", "prlimit", "--core=0", "--as=\(Self.memoryBytesMax)"]
    let program = Program(executable: "setpriv", arguments: bounds + command, variables: ["OMP_THREAD_LIMIT": "1"])
    let variables = Program.ownVariables.filter { ["PATH", "LD_LIBRARY_PATH", "TESSDATA_PREFIX"].contains($0.key) }
    do {
      let stream = Program.Stream.descriptor(ends[1])
      return (try program.spawn(input: stream, output: stream, errors: .nothing, inheriting: variables), ends[0])
    } catch {
      close(ends[0])
      throw .interrupted("\(error)")
    }
  }

  /// A socket that breaks is no error here: the exit status says more.
  private func exchange(_ input: [UInt8], over socket: Int32) throws(Failure) -> [UInt8] {
    var rest = input[...]
    while !rest.isEmpty {
      try wait(for: POLLOUT, on: socket)
      let count = rest.withUnsafeBytes { send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL | MSG_DONTWAIT)) }
      if count < 0, errno != EAGAIN { break }
      rest = rest.dropFirst(max(count, 0))
    }
    shutdown(socket, Int32(SHUT_WR))
    var (output, piece) = ([UInt8](), [UInt8](repeating: 0, count: 64 << 10))
    while output.count <= Self.outputBytesMax {
      try wait(for: POLLIN, on: socket)
      let count = recv(socket, &piece, piece.count, 0)
      if count <= 0 { return output }
      output += piece[..<count]
    }
    throw .tooMuchOutput
  }

  private func wait(for event: Int32, on socket: Int32) throws(Failure) {
    var watched = pollfd(fd: socket, events: Int16(event), revents: 0)
    while .now < deadline {
      if poll(&watched, 1, 1_000) > 0 { return }
    }
    throw .tooSlow
  }
}
