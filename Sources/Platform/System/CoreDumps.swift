internal import Glibc

/// A core dump would put items and keys on the disk unencrypted.
public enum CoreDumps {
  /// For this process and its children.
  ///
  /// `PR_SET_DUMPABLE` is not used: it would also shut out `perf`, and the supervisor's look into `/proc`.
  public static func forbid() {
    let resource: __rlimit_resource_t = __rlimit_resource_t(RLIMIT_CORE.rawValue)
    var limit: rlimit = rlimit()
    getrlimit(resource, &limit)
    // Linux pipes a dump to a collector whatever the limit is, unless it is 1. That is too small for a file too.
    limit.rlim_cur = min(limit.rlim_max, 1)
    setrlimit(resource, &limit)
    // A collector that gets a dump anyway gets no memory in it.
    let filter: Int32 = open("/proc/self/coredump_filter", O_WRONLY | O_CLOEXEC)
    guard filter >= 0 else { return }
    _ = write(filter, "0", 1)
    close(filter)
  }
}
