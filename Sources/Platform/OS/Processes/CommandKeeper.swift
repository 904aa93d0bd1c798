internal import Glibc
internal import Synchronization

/// The process between Gantry and a user's command. It leaves no descendant of the command behind.
///
/// Its standard input is a socket whose other end only its parent holds. So it also notices a parent that was killed. It
/// adopts orphans, so a process cannot escape by becoming a daemon. Any input asks for SIGKILL without a SIGTERM before it.
public enum CommandKeeper {
  /// The hidden subcommand that runs it.
  public static let name: String = "keep-command"

  /// From SIGTERM to SIGKILL.
  private static let grace: Duration = .seconds(5)
  /// Processes of another user cannot be ended.
  private static let patience: Duration = .seconds(10)
  private static let pauseMicroseconds: UInt32 = 20_000
  private static let isAbrupt = Atomic(false)

  /// Runs the command until it ends or the parent lets go. Returns its exit status.
  public static func run(_ words: [String]) throws -> Int32 {
    for name in Files.names(in: "/proc/self/fd") {
      if let descriptor: Int32 = Int32(name), descriptor > 2 { close(descriptor) }
    }
    Signals.block(for: .parent)
    try adoptOrphans()
    let command = try Program(executable: words[0], arguments: Array(words[1...])).spawn(output: .descriptor(2))
    defer { endDescendants() }
    BackgroundThread.start {
      isAbrupt.store(awaitEndOfInput(), ordering: .releasing)
      kill(getpid(), SIGTERM)
    }
    var status: Int32 = 0
    let signal = Signals.wait(until: {
      while case let ended = waitpid(-1, &status, WNOHANG), ended > 0 {
        if ended == command { return true }
      }
      return false
    })
    return signal == nil ? Termination.exitStatus(status) : 128 + SIGTERM
  }

  /// Blocks until standard input ends. Returns whether there was any.
  @discardableResult public static func awaitEndOfInput() -> Bool {
    var byte: UInt8 = 0
    var hadInput = false
    while case let count = read(0, &byte, 1), count > 0 || (count < 0 && errno == EINTR) {
      hadInput = hadInput || count > 0
    }
    return hadInput
  }

  /// Swift does not import `prctl`, which is variadic. On Linux its integer arguments are passed like fixed ones.
  package static func adoptOrphans() throws {
    typealias Call = @convention(c) (Int32, UInt, UInt, UInt, UInt) -> Int32
    let setChildSubreaper: Int32 = 36
    guard let symbol: UnsafeMutableRawPointer = dlsym(nil, "prctl"),
      unsafeBitCast(symbol, to: Call.self)(setChildSubreaper, 1, 0, 0, 0) == 0
    else { throw CommandError("this system does not let Gantry adopt the command's processes") }
  }

  private static func endDescendants() {
    guard hasChildren() else { return }
    let start: ContinuousClock.Instant = .now
    let signal = isAbrupt.load(ordering: .acquiring) ? SIGKILL : SIGTERM
    for pid in descendants(of: getpid()) { kill(pid, signal) }
    while hasChildren(), ContinuousClock.now < start + patience {
      if signal == SIGKILL || ContinuousClock.now > start + grace {
        for pid in descendants(of: getpid()) { kill(pid, SIGKILL) }
      }
      usleep(pauseMicroseconds)
    }
  }

  /// Collects those that have ended.
  private static func hasChildren() -> Bool {
    while true {
      let ended: pid_t = waitpid(-1, nil, WNOHANG)
      if ended <= 0 { return ended == 0 }
    }
  }

  package static func descendants(of ancestor: Int32) -> [Int32] {
    var children: [pid_t: [pid_t]] = [:]
    for name in Files.names(in: "/proc") {
      if let pid: pid_t = pid_t(name), let parent: pid_t = parent(of: pid) { children[parent, default: []].append(pid) }
    }
    var found: [pid_t] = []
    var parents: [pid_t] = [ancestor]
    while let parent: pid_t = parents.popLast() {
      let next: [pid_t] = children.removeValue(forKey: parent) ?? []
      found += next
      parents += next
    }
    return found
  }

  /// Field 4 of `/proc/PID/stat`. Field 2, the name, may itself hold blanks and brackets.
  private static func parent(of pid: pid_t) -> pid_t? {
    guard let bytes: [UInt8] = try? Files.read("/proc/\(pid)/stat"),
      let end: Int = bytes.lastIndex(of: UInt8(ascii: ")"))
    else { return nil }
    let fields: [ArraySlice<UInt8>] = bytes[end...].split(separator: UInt8(ascii: " "), maxSplits: 3)
    return fields.count > 2 ? pid_t(String(decoding: fields[2], as: UTF8.self)) : nil
  }
}
