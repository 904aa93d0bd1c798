internal import Glibc
internal import OS
internal import ReportKit
internal import Synchronization

/// A named pipe that keeps the end of what a program prints. An endless loop fills neither disk nor memory.
final class OutputPipe: Sendable {
  /// So much of a run's output goes into a report.
  static let shownBytesMax = 16 << 10
  /// No pipe holds more, so one read empties it.
  private static let readBytesMax = 1 << 20

  let path: String
  /// For a program that does not open the path.
  let writer: Int32
  private let reader: Int32
  private let bytesMax: Int
  private let kept = Mutex<[UInt8]>([])

  init(in folder: String, bytesMax: Int) throws {
    let path = "\(folder)/output-\(UInt64.random(in: .min ... .max))"
    let reader = mkfifo(path, 0o600) == 0 ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1
    let writer = reader >= 0 ? open(path, O_WRONLY | O_CLOEXEC) : -1
    guard writer >= 0 else {
      defer { close(reader) }
      throw CommandError.system("cannot create a pipe in \(folder)", errno)
    }
    // F_SETPIPE_SZ. At `process.exit`, Node.js drops what the pipe has no room for.
    _ = fcntl(reader, 1_031, Int32(Self.readBytesMax))
    self.path = path
    self.reader = reader
    self.writer = writer
    self.bytesMax = bytesMax
    BackgroundThread.start { [weak self] in
      var watched = pollfd(fd: reader, events: Int16(POLLIN), revents: 0)
      while self != nil {
        if poll(&watched, 1, 1_000) > 0 { self?.drain() }
      }
      close(reader)
    }
  }

  deinit {
    close(writer)
    unlink(path)
  }

  /// The end of what was printed since the last time.
  func take() -> String {
    drain()
    let bytes = kept.withLock { exchange(&$0, with: []) }
    return PrintableText.of(Self.end(of: bytes, bytesMax: bytesMax))
  }

  static func end(of bytes: [UInt8], bytesMax: Int) -> String {
    (bytes.count > bytesMax ? "[…]" : "") + String(decoding: bytes.suffix(bytesMax), as: UTF8.self)
  }

  private func drain() {
    kept.withLock { bytes in
      let new = [UInt8](unsafeUninitializedCapacity: Self.readBytesMax) { buffer, count in
        count = max(0, read(reader, buffer.baseAddress, Self.readBytesMax))
      }
      bytes += new
      if bytes.count > 2 * bytesMax { bytes.removeFirst(bytes.count - bytesMax - 1) }
    }
  }
}
