/// The files of a process for mutual TLS.
public struct TLSSettings: Equatable, Sendable {
  public var certificate: String
  public var key: String
  public var authority: String

  static let key: SettingKey = SettingKey(
    "tls", .any("{certificate, key, authority}"), default: "null",
    "PEM files for TLS on every port, from 'gantry certificates'. Without 'key', the certificate's file holds it.")

  public init(certificate: String, key: String, authority: String) {
    (self.certificate, self.key, self.authority) = (certificate, key, authority)
  }

  static func read(_ parent: SettingsSection) throws(SettingsError) -> TLSSettings? {
    let authority: SettingKey = SettingKey("authority", .text("a file"), "The authorities that sign for members.")
    guard let section: SettingsSection = try parent.section(key.name, keys: APICertificate.keys + [authority]) else {
      return nil
    }
    let own: APICertificate = try APICertificate(section)
    return TLSSettings(certificate: own.certificate, key: own.key, authority: try section.text(authority.name))
  }

  var yaml: String {
    let quoted: (String) -> String = SettingsValue.quoted
    return "tls: {certificate: \(quoted(certificate)), key: \(quoted(key)), authority: \(quoted(authority))}\n"
  }
}

/// The user's own certificate for clients of the API. A topology and a coordinator's file have the same key.
public struct APICertificate: Equatable, Sendable {
  public var certificate: String
  public var key: String

  public static let key: SettingKey = SettingKey(
    "apiCertificate", .any("{certificate, key}"), default: "null",
    "PEM files of your own that the API shows to clients, instead of the cluster's certificate. Needs 'tls'.")

  fileprivate static let keys: [SettingKey] = [
    SettingKey("certificate", .text("a file"), "The certificate, followed by its chain."),
    SettingKey("key", .text("a file"), default: "the certificate's file", "Its private key."),
  ]

  fileprivate init(_ section: SettingsSection) throws(SettingsError) {
    certificate = try section.text("certificate")
    key = try section.text(section.has("key") ? "key" : "certificate")
  }

  public static func read(_ parent: SettingsSection, hasTLS: Bool) throws(SettingsError) -> APICertificate? {
    guard let section: SettingsSection = try parent.section(key.name, keys: keys) else { return nil }
    guard hasTLS else { throw parent.refusal(of: key.name, "works only together with 'tls'") }
    return try APICertificate(section)
  }

  var yaml: String {
    "apiCertificate: {certificate: \(SettingsValue.quoted(certificate)), key: \(SettingsValue.quoted(key))}\n"
  }
}
