package import Settings

/// Where a service takes HTTP requests.
package struct ListenSettings: Sendable {
  package let listen: HostPort
  package let certificate: String?
  package let key: String?
  package let allowedHosts: [String]
  package let insecureListen: Bool
  package let localUsers: LocalUsers
  /// Empty for a service that lacks the key.
  package let corsOrigins: [String]

  package static func keys(of api: String, default address: String) -> [SettingKey] {
    [
      SettingKey("listen", .text("host:port"), default: address, "Where \(api) is served; port 0: a free one."),
      SettingKey("certificate", .text("a PEM file"), default: "none", "Serves https."),
      SettingKey("key", .text("a PEM file"), default: "none", "The certificate's key, if it has its own file."),
      SettingKey("allowedHosts", .texts("names"), default: "[]", "The names that clients call the service by."),
      SettingKey("insecureListen", .flag, default: "false", "Allows an address off loopback without users or TLS."),
      LocalUsers.key,
    ]
  }

  package init(_ section: SettingsSection) throws {
    guard let listen = HostPort(try section.text("listen")) else {
      throw section.refusal(of: "listen", "takes HOST:PORT")
    }
    self.listen = listen
    (certificate, key) = (try section.given("certificate"), try section.given("key"))
    (allowedHosts, insecureListen) = (try section.texts("allowedHosts"), try section.flag("insecureListen"))
    localUsers = try LocalUsers(section)
    corsOrigins = section.has("corsOrigins") ? try section.texts("corsOrigins") : []
    try CoordinatorSettings.checkOrigins(corsOrigins, file: section.file)
  }

  package var scheme: String { certificate == nil ? "http" : "https" }
}
