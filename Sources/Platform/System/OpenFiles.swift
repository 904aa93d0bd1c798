internal import Glibc

/// How many files and sockets this process may have open.
public enum OpenFiles {
  /// More would only make the loops slow that go through all of them.
  private static let wanted: rlim_t = 65_536

  /// Raises the limit as far as the system allows this user, within reason. Children inherit it.
  ///
  /// Many systems begin with 1,024, and allow much more to whoever asks.
  ///
  /// - Returns: the limit that holds from here on.
  public static func raiseLimit() -> Int {
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    var limit = rlimit()
    guard getrlimit(resource, &limit) == 0 else { return 1_024 }
    let former = limit.rlim_cur
    limit.rlim_cur = max(former, min(limit.rlim_max, wanted))
    if setrlimit(resource, &limit) != 0 { limit.rlim_cur = former }
    return Int(clamping: limit.rlim_cur)
  }
}
