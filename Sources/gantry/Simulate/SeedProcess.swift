#if GANTRY_PLANTS
  internal import Glibc
  internal import OS

  /// A seed in a process of its own, with a bound on the processor's time that it gets.
  enum SeedProcess {
    enum Ending: Equatable {
      case exited(Int32)
      /// It took all the time that it was given.
      case exitedByLimit
    }

    /// A hundred times what a seed takes.
    private static let processorSecondsMax = 60

    /// Runs this binary with other words; its output with its errors, and how it ended.
    static func run(_ words: [String]) -> (output: String, ending: Ending) {
      var ends: [Int32] = [0, 0]
      guard let binary = try? Program.ownExecutable(),
        socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0
      else { return ("", .exited(-1)) }
      defer { close(ends[0]) }
      // A trap need not be explained frame by frame.
      let line = #"ulimit -c 0; ulimit -t \#(processorSecondsMax); export SWIFT_BACKTRACE=enable=no; exec "$@""#
      let child = try? Program(executable: "/bin/sh", arguments: ["-c", line, "sh", binary] + words)
        .spawn(output: .descriptor(ends[1]), in: .sameGroup)
      close(ends[1])
      guard let child else { return ("", .exited(-1)) }
      var output: [UInt8] = []
      var buffer = [UInt8](repeating: 0, count: 4_096)
      while case let count = read(ends[0], &buffer, buffer.count), count > 0 { output += buffer[..<count] }
      let status = Termination.wait(for: child)
      let signal = status & 0x7F
      return (
        String(decoding: output, as: UTF8.self),
        signal == SIGXCPU || signal == SIGKILL ? .exitedByLimit : .exited(status)
      )
    }

    /// The kinds of violations that a seed's line in JSON tells of, each once.
    static func kinds(in output: String) -> [String] {
      guard let start = output.firstRange(of: "\"violations\":[")?.upperBound,
        let end = output[start...].firstIndex(of: "]")
      else { return ["the process ended"] }
      var kinds: [String] = []
      for kind in output[start..<end].split(separator: ",").map({ $0.filter { $0 != "\"" } })
      where !kinds.contains(kind) {
        kinds.append(kind)
      }
      return kinds
    }

    static func number(after name: String, in output: String) -> Int? {
      guard let start = output.firstRange(of: name)?.upperBound else { return nil }
      return Int(output[start...].prefix { $0.isNumber })
    }
  }
#endif
