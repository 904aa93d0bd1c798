internal import History
internal import Load

/// The file of `--history`. `gantry load check` refuses it until ``finish()`` was called.
final class HistoryFile {
  private let file: OutputFile
  private var stream: HistoryStream = HistoryStream()

  init(_ file: OutputFile) { self.file = file }

  func append(_ lines: [UInt8]) throws(LoadError) {
    for piece in stream.pieces(of: lines) { try file.write(piece) }
  }

  func finish() throws(LoadError) { try file.write(stream.ending) }
}
