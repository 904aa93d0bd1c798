internal import Glibc

/// Reads what was added to a log since the last read, also after ``ChildLog`` has rotated or emptied it.
package final class LogFollower {
  private let path: String
  /// Nil until the log exists.
  private var descriptor: Int32?
  /// What ``readLines(_:)`` has read after the last line's end.
  package private(set) var unfinishedLine: [UInt8] = []

  package init(_ path: String, mustExist: Bool) throws(CommandError) {
    self.path = path
    descriptor = try opened(mustExist: mustExist)
  }

  deinit { if let descriptor { close(descriptor) } }

  package func skipToEnd() { if let descriptor { lseek(descriptor, 0, SEEK_END) } }

  /// Gives the new bytes to `emit` in pieces.
  package func read(_ emit: ([UInt8]) -> Void) throws(CommandError) {
    if descriptor.map(isReplaced) ?? true {
      if let old = descriptor.take() {
        copy(old, emit)
        close(old)
      }
      descriptor = try opened(mustExist: false)
    } else if let descriptor, isEmptied(descriptor) {
      lseek(descriptor, 0, SEEK_SET)
    }
    if let descriptor { copy(descriptor, emit) }
  }

  /// Gives each new line to `emit`, without its end.
  package func readLines(_ emit: (ArraySlice<UInt8>) -> Void) throws(CommandError) {
    try read { piece in
      var rest = piece[...]
      while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
        emit(unfinishedLine[...] + rest[..<end])
        unfinishedLine = []
        rest = rest[(end + 1)...]
      }
      unfinishedLine += rest
    }
  }

  private func opened(mustExist: Bool) throws(CommandError) -> Int32? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    if descriptor >= 0 { return descriptor }
    if errno == ENOENT && !mustExist { return nil }
    throw .system("cannot read \(path)", errno)
  }

  private func isReplaced(_ descriptor: Int32) -> Bool {
    var here = stat()
    var there = stat()
    guard fstat(descriptor, &here) == 0, stat(path, &there) == 0 else { return false }
    return here.st_ino != there.st_ino
  }

  /// Asks the open file, because its name is missing in the middle of a rotation.
  private func isEmptied(_ descriptor: Int32) -> Bool {
    var status = stat()
    return fstat(descriptor, &status) == 0 && lseek(descriptor, 0, SEEK_CUR) > status.st_size
  }

  private func copy(_ descriptor: Int32, _ emit: ([UInt8]) -> Void) {
    var chunk = [UInt8](repeating: 0, count: 65_536)
    while true {
      let count = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count <= 0 { return }
      emit(Array(chunk[0..<count]))
    }
  }
}
