internal import Encodings

/// Cuts a file into JSON objects that follow each other, wherever the lines end.
/// If one has no clear end, reading goes on in the line after its start.
package final class JSONObjects {
  package enum Fault: Error {
    case noObject, noEnd, tooLong
  }

  private let source: any ByteSource
  private let bytesMax: Int
  private var buffer: [UInt8] = []
  private var position = 0
  private var line = 1
  private var previous: UInt8 = 0

  init(text: any ByteSource, bytesMax: Int) { (source, self.bytesMax) = (text, bytesMax) }

  /// - Parameter start: the file's first bytes, which show its compression.
  package convenience init(file: any ByteSource, start: [UInt8], bytesMax: Int) {
    let compression = [Compression.gzip, .zstd].first { start.starts(with: $0.mark) } ?? Compression.none
    self.init(text: UTF8Source(compression.unpacking(file), .unicode), bytesMax: bytesMax)
  }

  /// Nil at the end. Throws ``FileFault``, or what its source throws.
  package func next() throws -> (line: Int, isIndented: Bool, text: Result<[UInt8], Fault>)? {
    try skip { $0.isBlank || $0.endsLine }
    guard let first = try peek(0) else { return nil }
    let isIndented = previous.isBlank
    switch first == UInt8(ascii: "{") ? try recordLength() : .failure(.noObject) {
    case .success(let length):
      defer { advance(by: length) }
      return (line, isIndented, .success(Array(buffer[position..<position + length])))
    case .failure(let fault):
      try skip { !$0.endsLine }
      return (line, isIndented, .failure(fault))
    }
  }

  /// Looks ahead for the closing brace. It gives up early, because the lines after a broken record are read again.
  private func recordLength() throws -> Result<Int, Fault> {
    var (braces, length, spansLines, last) = (JSONBraces(), 0, false, UInt8(ascii: ":"))
    while try peek(length) != nil {
      for byte in buffer[(position + length)...] {
        if braces.depth == 0, length > 0, !byte.isBlank {
          // Other text shows that a stray brace has cut the item short.
          return byte.endsLine || byte == UInt8(ascii: "{") ? .success(length) : .failure(.noEnd)
        }
        if byte.endsLine {
          if braces.isInString || braces.depth > FileLimits.braceDepthMax { return .failure(.noEnd) }
          spansLines = true
        } else if !byte.isBlank {
          if spansLines, byte == UInt8(ascii: "{"), !braces.isInString, !":,[".utf8.contains(last) {
            return .failure(.noEnd)
          }
          last = byte
        }
        guard length < bytesMax else { return .failure(.tooLong) }
        braces.take(byte)
        length += 1
      }
    }
    return braces.depth == 0 ? .success(length) : .failure(.noEnd)
  }

  /// - Parameter offset: at most one beyond the bytes that were seen.
  private func peek(_ offset: Int) throws -> UInt8? {
    if position + offset == buffer.count {
      buffer.removeFirst(position)
      position = 0
      buffer += try source.read()
    }
    return position + offset < buffer.count ? buffer[position + offset] : nil
  }

  private func skip(while matches: (UInt8) -> Bool) throws {
    while let byte = try peek(0), matches(byte) { advance(by: buffer[position...].prefix(while: matches).count) }
  }

  private func advance(by count: Int) {
    var (ends, last) = (0, previous)
    for byte in buffer[position..<position + count] {
      if byte == 0x0D || byte == 0x0A && last != 0x0D { ends += 1 }
      last = byte
    }
    (line, previous, position) = (line + ends, last, position + count)
  }
}
