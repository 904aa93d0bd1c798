internal import Environment
internal import Glibc
internal import OS
internal import System

/// Small files that must never be lost or seen half written.
enum KeyFiles {
  private static let lockWaitMs: Int = 60_000

  private static func folder(of path: String) -> String {
    guard let slash = path.lastIndex(of: "/") else { return "." }
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }

  static func exists(_ path: String) throws(KeyRingError) -> Bool {
    try KeyRingError.attempt { () throws(DiskError) -> Bool in try RealDisk().exists(path) }
  }

  /// Syncs a file that an editor or a killed process may have left in the page cache. Mounted secrets cannot be synced
  /// and need not be, so errors are ignored.
  static func settle(_ path: String) {
    for name: String in [path, folder(of: path)] {
      let descriptor: Int32 = open(name, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
      guard descriptor >= 0 else { continue }
      fsync(descriptor)
      close(descriptor)
    }
  }

  /// Makes a file and its folder, atomically and durably. Returns false if the file exists.
  static func create(_ path: String, with bytes: [UInt8]) throws(KeyRingError) -> Bool {
    if try exists(path) { return false }
    try KeyRingError.attempt { () throws(DiskError) in try RealDisk().createDirectory(folder(of: path)) }
    let temporary: String = "\(path).\(UInt32.random(in: .min ... .max)).new"
    defer { unlink(temporary) }
    try write(bytes, to: temporary, for: path)
    let isMade: Bool = link(temporary, path) == 0
    guard isMade || errno == EEXIST else { throw failure("create", path) }
    unlink(temporary)
    try syncName(path)
    return isMade
  }

  /// Replaces a locked file atomically and durably. A symbolic link keeps leading to it.
  static func replace(_ name: String, with bytes: [UInt8]) throws(KeyRingError) {
    let path = (try? Files.resolved(name)) ?? name
    let temporary: String = path + ".new"
    unlink(temporary)
    try write(bytes, to: temporary, for: path)
    guard rename(temporary, path) == 0 else { throw failure("replace", path) }
    try syncName(path)
  }

  /// Runs `body`, which may replace the file once, while no other process does.
  static func locking<Value>(_ path: String, _ body: () throws(KeyRingError) -> Value) throws(KeyRingError) -> Value {
    for _ in 0..<lockWaitMs / 20 {
      let descriptor: Int32 = open(path, O_RDONLY | O_CLOEXEC)
      guard descriptor >= 0 else { throw failure("open", path) }
      defer { close(descriptor) }
      let isLocked: Bool = flock(descriptor, LOCK_EX | LOCK_NB) == 0
      guard isLocked || errno == EWOULDBLOCK else { throw failure("lock", path) }
      var (held, named): (stat, stat) = (stat(), stat())
      // The previous holder may have replaced the file.
      if isLocked, fstat(descriptor, &held) == 0, stat(path, &named) == 0, held.st_ino == named.st_ino {
        return try body()
      }
      usleep(20_000)
    }
    throw KeyRingError("another process keeps \(path) locked: resume or stop it, and try again")
  }

  /// The new file gets the owner of `path`, so that a rotation by root does not lock a node out.
  private static func write(_ bytes: [UInt8], to temporary: String, for path: String) throws(KeyRingError) {
    let descriptor: Int32 = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw failure("write", path) }
    defer { close(descriptor) }
    var old: stat = stat()
    if stat(path, &old) == 0 {
      guard fchown(descriptor, old.st_uid, old.st_gid) == 0, fchmod(descriptor, old.st_mode & 0o666) == 0 else {
        throw failure("keep the owner of", path)
      }
    }
    // A short write sets no error.
    errno = ENOSPC
    guard Glibc.write(descriptor, bytes, bytes.count) == bytes.count, fsync(descriptor) == 0 else {
      throw failure("write", path)
    }
  }

  private static func syncName(_ path: String) throws(KeyRingError) {
    try KeyRingError.attempt { () throws(DiskError) in try RealDisk().syncDirectory(folder(of: path)) }
  }

  private static func failure(_ action: String, _ path: String) -> KeyRingError {
    let reason: String = String(cString: strerror(errno))
    return KeyRingError("cannot \(action) \(path): \(reason)")
  }
}
