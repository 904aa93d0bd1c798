internal import Glibc

/// The system's iconv, from one encoding to UTF-8.
package final class UTF8Converter {
  /// What one byte may become.
  private static let growthMax = 4

  private let handle: iconv_t
  /// The start of a character that the next piece completes.
  private var rest: [UInt8] = []

  /// Nil if iconv does not know the name.
  package init?(from encoding: String) {
    // An empty name means the locale's encoding, and a slash begins options such as IGNORE.
    guard !encoding.isEmpty, !encoding.contains("/") else { return nil }
    guard let handle = iconv_open("UTF-8", encoding), Int(bitPattern: handle) != -1 else { return nil }
    self.handle = handle
  }

  deinit { iconv_close(handle) }

  /// The text in whole characters, up to the first byte that is not valid.
  package func convert(_ piece: [UInt8], isLast: Bool) -> (text: [UInt8], isValid: Bool) {
    var input = rest + piece
    var unread = input.count
    var isValid = true
    let capacity = Self.growthMax * (input.count + 4)
    let text = [UInt8](unsafeUninitializedCapacity: capacity) { output, written in
      var room = capacity
      var to = UnsafeMutableRawPointer(output.baseAddress)?.assumingMemoryBound(to: CChar.self)
      input.withUnsafeMutableBytes { source in
        var from = source.baseAddress?.assumingMemoryBound(to: CChar.self)
        if unread > 0, iconv(handle, &from, &unread, &to, &room) == -1 { isValid = errno == EINVAL && !isLast }
      }
      // Some encodings hold a letter back until they know that no accent follows.
      if isLast || !isValid { _ = iconv(handle, nil, nil, &to, &room) }
      written = capacity - room
    }
    rest = input.suffix(unread)
    return (text, isValid)
  }
}
