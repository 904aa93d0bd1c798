internal import Glibc
internal import Load
internal import OS

/// A file that is written from its beginning; `-` stands for standard output.
struct OutputFile {
  let path: String
  private let descriptor: Int32

  var isStandardOutput: Bool { descriptor == 1 }

  /// Makes the file, or empties it.
  ///
  /// - Parameter isPrivate: whether only this user may read it, since it names items. Reports are for everybody.
  init(_ path: String, isPrivate: Bool = false) throws(LoadError) {
    self.path = path
    let mode: mode_t = isPrivate ? 0o600 : 0o644
    descriptor = path == "-" ? 1 : open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw LoadError("cannot write \(path): \(String(cString: strerror(errno)))") }
    var status = stat()
    if isPrivate, fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG { fchmod(descriptor, mode) }
  }

  /// Empties a regular file that has this beginning.
  static func empty(_ path: String, ifItBeginsWith beginning: String) {
    var status: stat = stat()
    guard path != "-", stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return }
    let descriptor: Int32 = open(path, O_RDWR | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    var first: [UInt8] = [UInt8](repeating: 0, count: beginning.utf8.count)
    _ = first.withUnsafeMutableBytes { read(descriptor, $0.baseAddress, $0.count) }
    if first.elementsEqual(beginning.utf8) { _ = ftruncate(descriptor, 0) }
  }

  /// Appends.
  func write(_ bytes: [UInt8]) throws(LoadError) {
    try remakeIfRemoved()
    do { try Files.write(bytes, to: descriptor, isStandardOutput ? "to standard output" : path) } catch {
      throw LoadError(error.message)
    }
  }

  /// A drill's command may clean the folder of the reports before they are written.
  private func remakeIfRemoved() throws(LoadError) {
    var status: stat = stat()
    guard !isStandardOutput, fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG, status.st_nlink == 0,
      status.st_size == 0
    else { return }
    let new: OutputFile = try OutputFile(path, isPrivate: status.st_mode & 0o077 == 0)
    dup2(new.descriptor, descriptor)
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    close(new.descriptor)
  }
}
