package import Client
internal import Glibc
internal import OS

/// Shows a program another time of day, through libfaketime.
package enum ShiftedClock {
  private static let folders = [
    "/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib64", "/usr/lib", "/usr/local/lib",
  ]

  /// A private copy that lasts as long as this process. Nil if libfaketime is missing, or if the user has loaded it.
  ///
  /// Version 0.9.10 breaks `clock_nanosleep` unless it also shifts the monotonic clock, and `sem_clockwait` if it does.
  /// Python needs both. So the copy exports the first under another name.
  private static let library: String? = {
    let variables = Program.ownVariables
    guard variables["LD_PRELOAD"]?.contains("faketime") != true,
      let path = folders.map({ "\($0)/faketime/libfaketimeMT.so.1" }).first(where: Files.exists),
      var bytes = try? Files.read(path)
    else { return nil }
    if let name = bytes.firstRange(of: Array("clock_nanosleep".utf8)) { bytes[name.lowerBound] = UInt8(ascii: "_") }
    guard let descriptor = namelessFile() else { return nil }
    do { try Files.write(bytes, to: descriptor, "a copy of libfaketime") } catch { return nil }
    return sharedPath(of: descriptor)
  }()

  /// The clock of programs that run already. They read its offset from a file whenever they ask for the time.
  final class Dial: Sendable {
    private let descriptor: Int32

    /// Nil without the library.
    init?() {
      guard isInstalled, let descriptor = namelessFile() else { return nil }
      self.descriptor = descriptor
      guard set(offsetMs: 0) else { return nil }
    }

    deinit { close(descriptor) }

    /// Every offset has the same length, so one write replaces the last.
    func set(offsetMs: Int) -> Bool {
      let digits = String(abs(offsetMs) / 1_000)
      let line = (offsetMs < 0 ? "-" : "+") + String(repeating: "0", count: max(0, 6 - digits.count)) + digits + "\n"
      return pwrite(descriptor, line, line.utf8.count, 0) == line.utf8.count
    }

    func loaded(into variables: [String: String]) -> [String: String] {
      guard let library else { return variables }
      var loaded = loading(library, into: variables, ahead: 0)
      loaded["FAKETIME"] = nil
      loaded["FAKETIME_TIMESTAMP_FILE"] = sharedPath(of: descriptor)
      loaded["FAKETIME_NO_CACHE"] = "1"
      return loaded
    }
  }

  private static func namelessFile() -> Int32? {
    var template = Array("\(Program.ownVariables["TMPDIR"] ?? "/tmp")/gantry-clock-XXXXXX".utf8CString)
    let descriptor = mkstemp(&template)
    guard descriptor >= 0 else { return nil }
    unlink(template)
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    return descriptor
  }

  private static func sharedPath(of descriptor: Int32) -> String { "/proc/\(getpid())/fd/\(descriptor)" }

  package static var isInstalled: Bool { library != nil }

  /// Some programs do not bear the library, so it is loaded only where the clock is ahead.
  package static func shifting(_ variables: [String: String], by seconds: Double) -> [String: String] {
    guard seconds > 0, let library else { return variables }
    return loading(library, into: variables, ahead: seconds)
  }

  /// Copies the library for a process that outlives this one, and whose forks set `FAKETIME` themselves.
  ///
  /// - Returns: the variables to add for that process. None without the library.
  package static func copy(to path: String) throws -> [String: String] {
    guard let library, let bytes = try Files.read(library) else { return [:] }
    let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw CommandError.system("cannot create \(path)", errno) }
    defer { close(descriptor) }
    try Files.write(bytes, to: descriptor, path)
    var variables = ["FAKETIME_NO_CACHE": "1"]
    variables["LD_PRELOAD"] = Program.ownVariables["LD_PRELOAD"]
    return loading(path, into: variables, ahead: 0)
  }

  private static func loading(_ library: String, into variables: [String: String], ahead seconds: Double)
    -> [String: String]
  {
    var shifted = variables
    shifted["LD_PRELOAD"] = variables["LD_PRELOAD"].map { "\($0):\(library)" } ?? library
    shifted["FAKETIME"] = "+\(Int(seconds.rounded(.up)))"
    shifted["FAKETIME_DONT_FAKE_MONOTONIC"] = "1"
    shifted["FAKETIME_FORCE_MONOTONIC_FIX"] = "0"
    shifted["NO_FAKE_STAT"] = "1"
    return shifted
  }

  /// Whether a request was signed by a clock that is about so far ahead. Nil if it has no date.
  package static func isAhead(_ request: HTTPRequest, by seconds: Double) -> Bool? {
    let halfway = SigningTime(secondsSince1970: SigningTime.now.secondsSince1970 + Int(seconds / 2))
    return request.headers.first { $0.name.lowercased() == "x-amz-date" }.map { $0.value > halfway.description }
  }
}
