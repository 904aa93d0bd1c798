package import Settings

/// The keys that the settings file of every service has.
package struct ProcessSettings: Sendable {
  package let name: String
  package var admin: HostPort?
  package var logFormat = LogFormat.text
  package var logLevel = LogLevel.info

  package static func keys(name: String) -> [SettingKey] {
    [
      SettingKey("name", .text("a name"), default: name, "What it is called in logs."),
      SettingKey("admin", .text("host:port"), default: "none", "Its /healthz, /readyz and /metrics, on loopback."),
    ] + SinkSettings.keys.filter { $0.name.hasPrefix("log") }
  }

  package init(name: String) { self.name = name }

  package init(_ section: SettingsSection) throws {
    name = try section.text("name")
    admin = try section.given("admin").flatMap { HostPort($0) }
    logFormat = try section.choice("logFormat", as: LogFormat.self)
    logLevel = try section.choice("logLevel", as: LogLevel.self)
    if section.has("admin"), admin?.isLoopback != true {
      throw section.refusal(of: "admin", "takes a loopback address, such as 127.0.0.1:9400")
    }
  }
}

extension SettingKey {
  package static let streamsEndpoint = SettingKey(
    "streamsEndpoint", .text("URL[,URL…]"), default: "none",
    "The Streams API, if it differs. It is derived for Amazon's public endpoints.")
}

extension SettingsSection {
  package func given(_ name: String) throws(SettingsError) -> String? { has(name) ? try text(name) : nil }
}
