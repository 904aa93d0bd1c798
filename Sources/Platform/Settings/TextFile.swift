internal import Glibc

/// A settings file's text, for readers that keep it.
public enum SettingsFile {
  public static func text(_ path: String) throws(SettingsError) -> String { try TextFile.read(path) }
}

/// Whole text files, without Foundation. Every file that a person writes or exports is read here.
public enum TextFile {
  static let settingsBytesMax = 1 << 20

  /// The text of a settings file.
  static func read(_ path: String) throws(SettingsError) -> String {
    try text(path, bytesMax: settingsBytesMax, tooLarge: "so it is not a settings file")
  }

  /// The text of a file in any encoding that ``TextEncoding`` knows, without its byte-order mark.
  ///
  /// - Parameters:
  ///   - bytesMax: a larger file is refused.
  ///   - tooLarge: the end of that error: what follows from it, or what to do.
  public static func text(
    _ path: String, bytesMax: Int, tooLarge: String
  ) throws(SettingsError) -> String {
    let bytes = try bytes(path, bytesMax: bytesMax, tooLarge: tooLarge)
    if let text = TextEncoding.text(of: bytes) { return text }
    throw SettingsError(file: path, line: TextEncoding.firstBadLine(of: bytes), TextEncoding.refusal(of: bytes))
  }

  /// The file as it is.
  static func bytes(
    _ path: String, bytesMax: Int = settingsBytesMax, tooLarge: String = "so it is not a settings file"
  ) throws(SettingsError) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw failure(path, errno) }
    defer { close(descriptor) }
    var bytes: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 65_536)
    while true {
      let count = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count < 0 && errno == EINTR { continue }
      guard count >= 0 else { throw failure(path, errno) }
      if count == 0 { return bytes }
      bytes += chunk[0..<count]
      guard bytes.count <= bytesMax else {
        throw SettingsError(file: path, "the file is larger than \(bytesMax) bytes, \(tooLarge)")
      }
    }
  }

  private static func failure(_ path: String, _ code: Int32) -> SettingsError {
    SettingsError(file: path, "cannot be read: \(String(cString: strerror(code)))")
  }
}
