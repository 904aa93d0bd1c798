internal import Client
internal import Environment
internal import Settings

/// A URL or a command that a drill tries regularly, to see whether the application serves its users.
struct DrillProbe: Sendable, Equatable {
  enum Subject: Sendable, Equatable {
    case page(Endpoint, path: String)
    case command(String)
  }

  private static let intervalMin: Span = .milliseconds(50)

  var subject: Subject
  var every: Span
  var timeout: Span
  var gapMax: Span
  var failuresPercentMax: Double

  static let keys: [SettingKey] = [
    SettingKey("url", .text("an http or https URL"), default: "none", "A GET must be answered with status 200 to 299."),
    SettingKey("command", .text("a line for the shell"), default: "none", "Instead of url: it must exit with 0."),
    SettingKey("every", .text("a time of 50ms or more"), default: "500ms", "From the start of one try to the next."),
    SettingKey("timeout", .text("a time such as 2s"), default: "5s", "A try that takes longer has failed."),
    SettingKey("gap_max", .text("a time such as 3s"), default: "5s", "The longest time without a success."),
    SettingKey("failures_max", .text("a share such as 5%"), default: "0%", "The share of the tries that may fail."),
  ]

  init(_ section: SettingsSection) throws(SettingsError) {
    subject = try Self.subject(of: section)
    every = try section.span("every")
    timeout = try section.span("timeout")
    gapMax = try section.span("gap_max")
    let share: String = try section.text("failures_max")
    guard share.hasSuffix("%"), let percent: Double = Double(share.dropLast()), (0...100).contains(percent) else {
      throw section.refusal(of: "failures_max", "takes a share such as 5%, and not '\(share)'")
    }
    failuresPercentMax = percent
    guard every >= Self.intervalMin else { throw section.refusal(of: "every", "must be 50ms or more") }
    guard timeout >= Self.intervalMin else { throw section.refusal(of: "timeout", "must be 50ms or more") }
    guard gapMax > every else { throw section.refusal(of: "gap_max", "must be longer than 'every'") }
  }

  private static func subject(of section: SettingsSection) throws(SettingsError) -> Subject {
    guard section.has("url") != section.has("command") else {
      throw section.refusal(of: "url", "or 'command' must be given, and not both")
    }
    if section.has("command") { return .command(try section.text("command")) }
    let url: String = try section.text("url")
    let parts: [Substring] = url.split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false)
    guard parts.count >= 3, !parts[2].contains("?"), url.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }),
      let endpoint: Endpoint = Endpoint(parts.prefix(3).joined(separator: "/"))
    else { throw section.refusal(of: "url", "takes a URL such as http://127.0.0.1:8080/health") }
    return .page(endpoint, path: parts.count > 3 ? "/\(parts[3])" : "/")
  }
}
