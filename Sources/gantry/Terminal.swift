internal import Bytes
internal import Glibc
internal import Synchronization

/// Results go to standard output; everything else goes to standard error.
///
/// Texts may hold what others sent, so control characters are escaped on their way. Line breaks stay, since reports have
/// some: whoever puts the text of others into a line makes that `printable` first.
enum Terminal {
  private static let readerLeft = Mutex<(@Sendable () -> Void)?>(nil)

  /// Opens what the process was started without (`>&-`). Else the next file or socket that it opens would be its standard
  /// output, and get its results. What is opened here refuses to be used, so that a result which is lost is told.
  static func openStandardStreams() {
    for descriptor in Int32(0)...2 where fcntl(descriptor, F_GETFD) < 0 {
      _ = open("/dev/null", descriptor == 0 ? O_WRONLY : O_RDONLY)
    }
  }

  /// A result. Where it cannot be written, the command has failed and ends.
  static func print(_ text: String) { raw(Array(line(text).utf8)) }

  /// A result, as it is: for JSON, which escapes by itself.
  static func raw(_ bytes: [UInt8]) {
    if !writeResult(bytes) { exit(1) }
  }

  /// As ``print(_:)``, for a command that must tidy up before it ends. Returns whether the text was written.
  static func tryToPrint(_ text: String) -> Bool { writeResult(Array(line(text).utf8)) }

  private static func writeResult(_ bytes: [UInt8]) -> Bool {
    guard let code = write(1, bytes) else { return true }
    // A reader that has seen enough, such as `head`, needs no message.
    if code != EPIPE { fail("cannot write to standard output: \(String(cString: strerror(code)))") }
    return false
  }

  /// Progress and advice. The command goes on where they cannot be written.
  static func note(_ text: String) {
    guard write(2, Array(line(text).utf8)) == EPIPE else { return }
    readerLeft.withLock { $0.take() }?()
  }

  static func fail(_ message: String) {
    let isColoured = isatty(2) == 1 && getenv("NO_COLOR") == nil
    note((isColoured ? "\u{1B}[31mgantry:\u{1B}[0m " : "gantry: ") + message.printableLines)
  }

  /// A piece of a log, which may end in the middle of a line or of a character.
  static func log(_ bytes: [UInt8]) { raw(printable(bytes)) }

  /// The colours of ``fail(_:)`` and of reports, and the end of a colour.
  private static let colours = ["\u{1B}[31m", "\u{1B}[32m", "\u{1B}[0m"]

  private static func line(_ text: String) -> String {
    var shown = text.printableLines
    // Escaping is the exception, and colours are ours.
    if shown != text { shown = escaped(text, keeping: colours[...]) }
    return shown.hasSuffix("\n") ? shown : shown + "\n"
  }

  /// A colour that was escaped already stays escaped.
  private static func escaped(_ text: String, keeping kept: ArraySlice<String>) -> String {
    guard let colour: String = kept.first else { return text.printableLines }
    let pieces: [Substring] = text.split(separator: colour, omittingEmptySubsequences: false)
    return pieces.map { escaped(String($0), keeping: kept.dropFirst()) }.joined(separator: colour)
  }

  /// As ``String/printableLines``, for bytes that may be cut anywhere.
  private static func printable(_ bytes: [UInt8]) -> [UInt8] {
    func isControl(_ byte: UInt8) -> Bool {
      byte < 0x20 ? byte != UInt8(ascii: "\n") && byte != UInt8(ascii: "\t") : byte == 0x7F
    }
    guard bytes.contains(where: isControl) else { return bytes }
    return bytes.flatMap { isControl($0) ? Array(Unicode.Scalar($0).escaped.utf8) : [$0] }
  }

  /// What to do once when nobody reads the progress any more.
  static func whenReaderLeaves(_ action: @escaping @Sendable () -> Void) {
    signal(SIGPIPE, SIG_IGN)
    readerLeft.withLock { $0 = action }
  }

  /// Nil where everything was written, else the system's reason.
  private static func write(_ descriptor: Int32, _ bytes: [UInt8]) -> Int32? {
    var written = 0
    while written < bytes.count {
      let count = bytes.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress! + written, $0.count - written) }
      if count < 0 && errno == EINTR { continue }
      if count <= 0 { return errno }
      written += count
    }
    return nil
  }
}
