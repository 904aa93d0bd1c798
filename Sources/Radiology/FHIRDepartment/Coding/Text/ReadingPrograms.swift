internal import Glibc
internal import OS

/// Runs poppler and Tesseract for one document. All calls block.
///
/// A socket carries the file and the text, so neither touches a disk. The programs inherit no secrets, and end with this
/// process. Their complaints may quote the file, so nobody hears them.
struct ReadingPrograms {
  private static let packages = ["setpriv": "util-linux", "prlimit": "util-linux", "tesseract": "tesseract-ocr"]
  /// Exit statuses from here up come from the system, not from the program.
  private static let cannotStart: Int32 = 126

  private let deadline = ContinuousClock.now + .seconds(CodingLimits.readingSecondsMax)

  /// - Parameter command: reads all of its input before it writes much.
  func run(_ command: [String], on input: [UInt8] = []) throws -> [UInt8] {
    let (pid, socket) = try start(command)
    defer { close(socket) }
    let output = Result { try exchange(input, over: socket) }
    if case .failure = output { kill(pid, SIGKILL) }
    let status = Termination.wait(for: pid)
    let bytes = try output.get()
    if status == 0 { return bytes }
    let end = "\(command[0]) \(Termination.describe(status))"
    if [SIGKILL, SIGTERM].contains(status) || status >> 8 >= Self.cannotStart {
      throw CodingFailure.passing("\(end).")
    }
    throw CodingFailure.lasting("The file is damaged, too large or locked by a password: \(end).")
  }

  func text(_ command: [String], on input: [UInt8] = []) throws -> String {
    String(decoding: try run(command, on: input), as: UTF8.self)
  }

  private func start(_ command: [String]) throws -> (pid: Int32, socket: Int32) {
    if let name = [command[0], "setpriv", "prlimit"].first(where: { !Program.canRun($0) }) {
      throw CodingFailure.passing("\(name) is missing. Install the package \(Self.packages[name] ?? "poppler-utils").")
    }
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw CommandError.system("cannot make a socket for \(command[0])", errno)
    }
    defer { close(ends[1]) }
    let bounds = ["--pdeathsig=KILL", "prlimit", "--core=0", "--as=\(CodingLimits.programMemoryBytesMax)"]
    let program = Program(executable: "setpriv", arguments: bounds + command, variables: ["OMP_THREAD_LIMIT": "1"])
    let variables = Program.ownVariables.filter { ["PATH", "LD_LIBRARY_PATH", "TESSDATA_PREFIX"].contains($0.key) }
    do {
      let stream = Program.Stream.descriptor(ends[1])
      return (try program.spawn(input: stream, output: stream, errors: .nothing, inheriting: variables), ends[0])
    } catch {
      close(ends[0])
      throw error
    }
  }

  /// A socket that breaks is no error here: the exit status says more.
  private func exchange(_ input: [UInt8], over socket: Int32) throws -> [UInt8] {
    var rest = input[...]
    while !rest.isEmpty {
      try wait(for: POLLOUT, on: socket)
      let count = rest.withUnsafeBytes { send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL | MSG_DONTWAIT)) }
      if count < 0, errno != EAGAIN { break }
      rest = rest.dropFirst(max(count, 0))
    }
    shutdown(socket, Int32(SHUT_WR))
    var (output, piece) = ([UInt8](), [UInt8](repeating: 0, count: 64 << 10))
    while output.count <= CodingLimits.programOutputBytesMax {
      try wait(for: POLLIN, on: socket)
      let count = recv(socket, &piece, piece.count, 0)
      if count <= 0 { return output }
      output += piece[..<count]
    }
    throw CodingFailure.tooLarge("text", bytesMax: CodingLimits.textBytesMax)
  }

  private func wait(for event: Int32, on socket: Int32) throws {
    var watched = pollfd(fd: socket, events: Int16(event), revents: 0)
    while .now < deadline {
      if poll(&watched, 1, 1_000) > 0 { return }
    }
    throw CodingFailure.lasting("Reading the document took over \(CodingLimits.readingSecondsMax) s.")
  }
}
