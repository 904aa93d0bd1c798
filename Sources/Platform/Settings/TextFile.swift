package import Encodings
internal import OS

/// Whole text files, without Foundation. Every file that a person writes or exports is read here.
public enum TextFile {
  static let settingsBytesMax = 1 << 20

  /// The text of a settings file.
  public static func read(_ path: String) throws(SettingsError) -> String {
    try text(path, bytesMax: settingsBytesMax, tooLarge: "so it is not a settings file")
  }

  /// The text of a file that is UTF-8 or has a byte-order mark.
  ///
  /// - Parameters:
  ///   - bytesMax: a larger file is refused.
  ///   - tooLarge: the end of that error: what follows from it, or what to do.
  public static func text(
    _ path: String, bytesMax: Int, tooLarge: String
  ) throws(SettingsError) -> String {
    try text(of: bytes(path, bytesMax: bytesMax, tooLarge: tooLarge), in: path, .unicode)
  }

  /// The text of a file that was read already.
  package static func text(of bytes: [UInt8], in path: String, _ choice: EncodingChoice) throws(SettingsError) -> String
  {
    do { return try TextDecoder.text(of: bytes, choice) } catch {
      throw SettingsError(file: path, line: error.line, error.message)
    }
  }

  /// The file as it is.
  package static func bytes(
    _ path: String, bytesMax: Int = settingsBytesMax, tooLarge: String = "so it is not a settings file"
  ) throws(SettingsError) -> [UInt8] {
    let bytes: [UInt8]
    do { bytes = try InputFile(path).read(bytesMax: bytesMax + 1) } catch {
      throw SettingsError(file: path, "cannot be read: \(error.reason)")
    }
    guard bytes.count <= bytesMax else {
      throw SettingsError(file: path, "the file is larger than \(bytesMax) bytes, \(tooLarge)")
    }
    return bytes
  }
}
