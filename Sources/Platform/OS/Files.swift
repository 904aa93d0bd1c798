package import Glibc

/// Small whole files and folders. Errors name the path and the system's reason.
package enum Files {
  package static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// False also if another error, such as a lack of rights, hides whether it exists.
  package static func isMissing(_ path: String) -> Bool { access(path, F_OK) != 0 && errno == ENOENT }

  /// Follows no symbolic link. Nil if nothing has that name.
  package static func status(_ path: String) -> stat? {
    var status: stat = stat()
    return lstat(path, &status) == 0 ? status : nil
  }

  /// Nil where the file does not exist. What follows the first `bytesMax` bytes is left out.
  package static func read(_ path: String, bytesMax: Int = .max) throws(CommandError) -> [UInt8]? {
    do { return try InputFile(path).read(bytesMax: bytesMax) } catch {
      if error.code == ENOENT { return nil }
      throw CommandError(error.description)
    }
  }

  package static func text(_ path: String, bytesMax: Int = .max) -> String? {
    guard let bytes = try? read(path, bytesMax: bytesMax) else { return nil }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// How the name of a file ends that is still being written.
  package static let unfinishedMark = ".new"

  /// Replaces the file at once: a reader sees the old one or the new one whole, and of several writers the last one wins.
  package static func replace(_ path: String, with text: String) throws(CommandError) {
    try replace(path, with: Array(text.utf8))
  }

  package static func replace(_ path: String, with bytes: [UInt8]) throws(CommandError) {
    // Each writer has a file of its own: none can take away another one's.
    let temporary = "\(path).\(getpid())-\(UInt32.random(in: .min ... .max))\(unfinishedMark)"
    let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw .system("cannot write \(path)", errno) }
    defer { close(descriptor) }
    do throws(CommandError) {
      try write(bytes, to: descriptor, path)
      guard fsync(descriptor) == 0 else { throw .system("cannot write \(path)", errno) }
      guard rename(temporary, path) == 0 else { throw .system("cannot write \(path)", errno) }
    } catch {
      unlink(temporary)
      throw error
    }
  }

  /// Makes the names of a folder's files survive a power cut.
  package static func syncNames(in folder: String) throws(CommandError) {
    let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw .system("cannot open \(folder)", errno) }
    defer { close(descriptor) }
    guard fsync(descriptor) == 0 else { throw .system("cannot write \(folder)", errno) }
  }

  package static func write(_ bytes: [UInt8], to descriptor: Int32, _ path: String) throws(CommandError) {
    var written = 0
    while written < bytes.count {
      let count = bytes.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress! + written, $0.count - written) }
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else { throw .system("cannot write \(path)", errno) }
      written += count
    }
  }

  /// Makes a folder and its parents; those made can be entered by their owner only.
  package static func makeFolder(_ path: String) throws(CommandError) {
    if mkdir(path, 0o700) == 0 || errno == EEXIST { return }
    guard errno == ENOENT, let slash = path.lastIndex(of: "/"), slash != path.startIndex else {
      throw .system("cannot create the folder \(path)", errno)
    }
    try makeFolder(String(path[..<slash]))
    guard mkdir(path, 0o700) == 0 || errno == EEXIST else { throw .system("cannot create the folder \(path)", errno) }
  }

  /// Empty also if the folder cannot be read.
  package static func names(in folder: String) -> [String] { namesIfReadable(in: folder) ?? [] }

  /// Empty if the folder does not exist. Nil if another error hides what is in it.
  package static func namesIfReadable(in folder: String) -> [String]? {
    guard let stream = opendir(folder) else { return errno == ENOENT ? [] : nil }
    defer { closedir(stream) }
    var names: [String] = []
    while true {
      errno = 0
      guard let entry = readdir(stream) else { return errno == 0 ? names.sorted() : nil }
      let name = withUnsafePointer(to: &entry.pointee.d_name) { tuple in
        tuple.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
      }
      if name != "." && name != ".." { names.append(name) }
    }
  }

  /// Removes a file, or a folder with all that is in it; follows no symbolic link. Absent: nothing to do.
  package static func removeTree(_ path: String) throws(CommandError) {
    var status = stat()
    guard lstat(path, &status) == 0 else {
      if errno == ENOENT { return }
      throw .system("cannot remove \(path)", errno)
    }
    if status.st_mode & S_IFMT == S_IFDIR {
      for name in names(in: path) { try removeTree("\(path)/\(name)") }
    }
    guard remove(path) == 0 || errno == ENOENT else { throw .system("cannot remove \(path)", errno) }
  }

  /// The path without symbolic links; the path must exist.
  package static func resolved(_ path: String) throws(CommandError) -> String {
    guard let pointer = realpath(path, nil) else { throw .system("cannot open \(path)", errno) }
    defer { free(pointer) }
    return String(cString: pointer)
  }

  /// The same for a path whose last parts may not exist any more.
  package static func resolvedParents(_ path: String) -> String {
    if let resolved = try? resolved(path) { return resolved }
    var parent = path
    while parent.count > 1, parent.hasSuffix("/") { parent.removeLast() }
    guard let slash = parent.lastIndex(of: "/") else { return resolvedParents("./\(parent)") }
    let folder = slash == parent.startIndex ? "/" : String(parent[..<slash])
    let resolved = resolvedParents(folder)
    return (resolved == "/" ? "" : resolved) + parent[slash...]
  }

  /// Whether an open file still has that name.
  package static func isOpen(_ descriptor: Int32, at path: String) -> Bool {
    var here = stat()
    var there = stat()
    guard fstat(descriptor, &here) == 0, stat(path, &there) == 0 else { return false }
    return here.st_ino == there.st_ino && here.st_dev == there.st_dev
  }

  /// A path that means the same in every folder; a text that is no path of a file stays as it is.
  package static func absolute(_ path: String) -> String {
    let isPath = path.contains("/") || path.hasSuffix(".yaml") || path.hasSuffix(".yml")
    return isPath ? (try? resolved(path)) ?? path : path
  }

  package static func size(_ path: String) -> Int {
    var status = stat()
    return stat(path, &status) == 0 ? Int(status.st_size) : 0
  }

  /// Bytes that this user may still write on the disk that holds `path`.
  package static func freeBytes(_ path: String) -> UInt64? {
    var status = statvfs()
    guard statvfs(path, &status) == 0 else { return nil }
    return UInt64(status.f_bavail) * UInt64(status.f_frsize)
  }
}
