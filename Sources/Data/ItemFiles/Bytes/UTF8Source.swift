internal import Encodings

/// A text file as UTF-8 without a byte-order mark. A fault is thrown after the text before it was read.
final class UTF8Source: ByteSource {
  private let source: any ByteSource
  private var decoder: TextDecoder
  private var hasEnded = false

  init(_ source: any ByteSource, _ choice: EncodingChoice) {
    self.source = source
    decoder = TextDecoder(choice)
  }

  func read() throws -> [UInt8] {
    while decoder.fault == nil, !hasEnded {
      let piece = try source.read()
      hasEnded = piece.isEmpty
      let text = decoder.decode(piece, isLast: hasEnded)
      if !text.isEmpty { return text }
    }
    guard let fault = decoder.fault else { return [] }
    throw FileFault(
      fault.cause.prefix(1).uppercased() + fault.cause.dropFirst(), remedy: fault.remedy, line: fault.line)
  }
}
