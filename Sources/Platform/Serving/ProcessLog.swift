import Bytes
import Glibc
public import Logging
import OS
public import Settings

/// Writes a process's log to standard error: lines for people, or one JSON object a line.
///
/// Messages are constant text; what varies is metadata, sorted by name. Never the contents of an item. What others sent
/// can neither begin a line nor end its value.
public struct ProcessLog: LogHandler {
  public var logLevel: Logger.Level
  public var metadata: Logger.Metadata = [:]
  private let process: String
  private let format: LogFormat

  public init(process: String, format: LogFormat, level: LogLevel) {
    self.process = process
    self.format = format
    logLevel = Logger.Level(rawValue: level.rawValue) ?? .info
  }

  public static func logger(process: String, format: LogFormat, level: LogLevel) -> Logger {
    Logger(label: process) { _ in ProcessLog(process: process, format: format, level: level) }
  }

  public subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  public func log(event: LogEvent) {
    let line = line(event.level, event.message.description, metadata.merging(event.metadata ?? [:]) { $1 })
    // One write a line, so that lines of several threads never mix.
    var bytes = Array(line.utf8)
    bytes.append(UInt8(ascii: "\n"))
    _ = bytes.withUnsafeBytes { write(STDERR_FILENO, $0.baseAddress, $0.count) }
  }

  /// What an event looks like, without the end of its line.
  func line(_ level: Logger.Level, _ message: String, _ metadata: Logger.Metadata) -> String {
    let fields = metadata.sorted { $0.key < $1.key }.map { (name: $0.key, value: $0.value.description) }
    return switch format {
    case .text: text(level, message, fields)
    case .json: json(level, message, fields)
    }
  }

  private func text(_ level: Logger.Level, _ message: String, _ fields: [(name: String, value: String)]) -> String {
    let values = fields.map { " \($0.name)=\(Self.isWord($0.value) ? $0.value : Self.quoted($0.value))" }.joined()
    return "\(Self.timestamp()) \(level.rawValue) \(process): \(message.printable)\(values)"
  }

  private func json(_ level: Logger.Level, _ message: String, _ fields: [(name: String, value: String)]) -> String {
    let own = [("time", Self.timestamp()), ("level", level.rawValue), ("process", process), ("message", message)]
    let members = (own + fields.map { ($0.name, $0.value) }).map { "\(Self.quoted($0.0)):\(Self.quoted($0.1))" }
    return "{\(members.joined(separator: ","))}"
  }

  /// UTC with milliseconds, as RFC 3339 writes it.
  private static func timestamp() -> String { EpochTime.text(ms: EpochTime.nowMs) }

  /// Whether a value can stand without quotes.
  private static func isWord(_ text: String) -> Bool {
    !text.unicodeScalars.contains { $0 == " " || $0 == "\"" || $0.isControl }
  }

  private static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": result += "\\\""
      case "\\": result += "\\\\"
      case _ where scalar.isControl: result += scalar.escaped
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result + "\""
  }
}
