internal import Glibc
internal import Load

/// Progress goes to standard error, with the seconds since the first note.
enum Progress {
  private static let start: ContinuousClock.Instant = .now
  private static let intervalSeconds: Int = 10

  static func note(_ text: String) {
    let seconds: Int64 = start.duration(to: .now).components.seconds
    let line: [UInt8] = Array("[\(seconds) s] \(text)\n".utf8)
    _ = write(STDERR_FILENO, line, line.count)
  }

  /// Tells now and then how many of a load's operations are done.
  static func follower(of total: Int) -> (SecondReport) -> Void {
    var (done, seconds): (Int, Int) = (0, 0)
    return { second in
      done += second.total.operations
      seconds += 1
      if seconds % intervalSeconds == 0 { note("  \(100 * done / total) %") }
    }
  }
}
