/// Why a settings or topology file was refused: one line that says where, what, and what is expected.
public struct SettingsError: Error, Equatable, Sendable, CustomStringConvertible {
  /// The path as the user gave it, or the name of a built-in file.
  public var file: String
  /// Counted from 1; nil where the fault belongs to no line (a missing key, an unreadable file).
  public var line: Int?
  public var message: String
  /// The command line names neither a file nor anything built in.
  public var isUnknownName = false

  public init(file: String, line: Int? = nil, _ message: String) {
    self.file = file
    self.line = line
    self.message = message
  }

  /// - Parameter name: as the command line gives it.
  public static func unknown(_ name: String, _ message: String) -> SettingsError {
    var error = SettingsError(file: name, message)
    error.isUnknownName = true
    return error
  }

  public var description: String {
    guard let line else { return "\(file): \(message)" }
    return "\(file):\(line): \(message)"
  }
}
