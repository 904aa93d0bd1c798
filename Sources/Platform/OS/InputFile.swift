internal import Glibc

/// A file or a pipe that is read from its beginning.
package final class InputFile {
  package struct Failure: Error, CustomStringConvertible {
    let path: String
    let code: Int32

    package var reason: String { String(cString: strerror(code)) }
    package var description: String { "cannot read \(path): \(reason)" }
  }

  private static let pieceBytes = 64 << 10

  private let path: String
  private let descriptor: Int32

  /// - Parameter waits: whether to wait for the writer of a pipe.
  package convenience init(_ path: String, waits: Bool = true) throws(Failure) {
    try self.init(path, descriptor: open(path, O_RDONLY | O_CLOEXEC | (waits ? 0 : O_NONBLOCK)))
  }

  /// `-` stands for standard input.
  package convenience init(argument: String) throws(Failure) {
    if argument == "-" { try self.init(argument, descriptor: dup(0)) } else { try self.init(argument) }
  }

  private init(_ path: String, descriptor: Int32) throws(Failure) {
    guard descriptor >= 0 else { throw Failure(path: path, code: errno) }
    self.path = path
    self.descriptor = descriptor
  }

  deinit { close(descriptor) }

  /// The next bytes. They are fewer than `bytesMax` only at the end of the file.
  package func read(bytesMax: Int = .max) throws(Failure) -> [UInt8] {
    var bytes: [UInt8] = []
    while bytes.count < bytesMax, let piece = try nextPiece(bytesMax: bytesMax - bytes.count) { bytes += piece }
    return bytes
  }

  /// Nil at the end of the file.
  package func nextPiece(bytesMax: Int = .max) throws(Failure) -> ArraySlice<UInt8>? {
    var piece = [UInt8](repeating: 0, count: min(bytesMax, Self.pieceBytes))
    while true {
      let count = piece.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count >= 0 { return count == 0 ? nil : piece[..<count] }
      guard errno == EINTR else { throw Failure(path: path, code: errno) }
    }
  }
}
