internal import Bytes
internal import Environment
internal import Glibc

/// An open directory. Every step below it goes through its descriptor and follows no symbolic link, so no name leads out.
final class OpenFolder {
  let descriptor: Int32
  let path: String
  let parent: OpenFolder?

  init(_ path: String) throws(ObjectStoreError) {
    let descriptor: Int32 = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw .system("open", path) }
    (self.descriptor, self.path, parent) = (descriptor, path, nil)
  }

  init(_ name: String, in parent: OpenFolder, create: Bool) throws(ObjectStoreError) {
    if create, mkdirat(parent.descriptor, name, 0o700) != 0, errno != EEXIST {
      throw .system("create", "\(parent.path)/\(name)")
    }
    descriptor = try parent.openEntry(name, O_RDONLY | O_DIRECTORY)
    (path, self.parent) = ("\(parent.path)/\(name)", parent)
  }

  deinit { close(descriptor) }

  /// The caller closes the descriptor. Does not wait for the other end of a named pipe.
  func openEntry(_ name: String, _ flags: Int32) throws(ObjectStoreError) -> Int32 {
    let opened: Int32 = openat(descriptor, name, flags | O_NOFOLLOW | O_CLOEXEC | O_NONBLOCK, 0o600)
    if opened >= 0 { return opened }
    let failure: ObjectStoreError = .system("open", "\(path)/\(name)")
    guard let found: stat = try? status(of: name), found.st_mode & S_IFMT == S_IFLNK else { throw failure }
    throw ObjectStoreError(
      .refused, "\(path)/\(name.printable) is a symbolic link; put the file or folder itself there")
  }

  func status(of name: String) throws(ObjectStoreError) -> stat {
    var found: stat = stat()
    guard fstatat(descriptor, name, &found, AT_SYMLINK_NOFOLLOW) == 0 else {
      throw .system("look at", "\(path)/\(name)")
    }
    return found
  }

  func sync() throws(ObjectStoreError) {
    if fsync(descriptor) != 0 { throw .system("sync", path) }
  }

  /// The names in it, unsorted. Those of folders end with `/`.
  func names() throws(ObjectStoreError) -> [String] {
    let copy: Int32 = try openEntry(".", O_RDONLY | O_DIRECTORY)
    guard let stream: OpaquePointer = fdopendir(copy) else {
      defer { close(copy) }
      throw .system("list", path)
    }
    defer { closedir(stream) }
    var names: [String] = []
    while true {
      errno = 0
      guard let entry: UnsafeMutablePointer<dirent> = readdir(stream) else { break }
      let start: UnsafeRawPointer = UnsafeRawPointer(entry) + MemoryLayout<dirent>.offset(of: \.d_name)!
      let name: String = String(cString: start.assumingMemoryBound(to: CChar.self))
      if name != "." && name != ".." { names.append(try isFolder(name, Int(entry.pointee.d_type)) ? name + "/" : name) }
    }
    if errno != 0 { throw .system("list", path) }
    return names
  }

  func isFolder(_ name: String, _ type: Int) throws(ObjectStoreError) -> Bool {
    guard type == Int(DT_UNKNOWN) else { return type == Int(DT_DIR) }
    do { return try status(of: name).st_mode & S_IFMT == S_IFDIR } catch {
      // Another error would hide a whole folder from the listing.
      guard error.kind == .notFound else { throw error }
      return false
    }
  }
}

extension ObjectStoreError {
  /// The error of a system call that just failed.
  static func system(_ action: String, _ path: @autoclosure () -> String) -> ObjectStoreError {
    let code: Int32 = errno
    let kind: Kind =
      switch code {
      case ENOENT, ENOTDIR: .notFound
      case EEXIST: .exists
      case EACCES, EPERM, EROFS, EISDIR, ENAMETOOLONG, ELOOP: .refused
      default: .unavailable
      }
    return ObjectStoreError(kind, "cannot \(action) \(path().printable): \(String(cString: strerror(code)))")
  }
}
