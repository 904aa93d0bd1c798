internal import DepartmentKit
internal import Records
package import ServiceKit
package import Settings
package import TimeZones

/// Everything a gateway is told at its start.
package struct GatewaySettings: Sendable {
  package var endpoint: String?
  package let streamsEndpoint: String?
  package var region: String?
  package var table: String
  package let documents: String?
  package let bucket: String
  package var listen: String
  package var insecureListen: Bool
  package var timeZone: TimeZoneRules?
  package let process: ProcessSettings
  let awaitsTable: Bool
  let localUsers: LocalUsers
  let certificate: String?
  let key: String?
  let clientAuthorities: String?
  /// Empty: everybody may send.
  let senders: [AllowedSender]

  package static let keys: [SettingKey] =
    [
      SettingKey("endpoint", .text("http://host:port[,…]"), default: "as --endpoint", "The API that it writes to."),
      SettingKey.streamsEndpoint,
      SettingKey("region", .text("a region name"), default: "as --region", "The region that requests are signed for."),
      SettingKey("table", .text("a table's name"), default: RecordTable.defaultName, "The department's table."),
      SettingKey("documents", .text("http://host:port"), default: "none", "The S3 API that keeps documents."),
      FilingService.bucketKey, SiteZone.key,
      SettingKey("awaitsTable", .flag, default: "true", "Whether it waits for a missing table, or exits."),
      SettingKey("listen", .text("host:port"), default: "127.0.0.1:2575", "Where senders connect."),
      SettingKey("certificate", .text("a PEM file"), default: "none", "With a certificate, senders must use TLS."),
      SettingKey("key", .text("a PEM file"), default: "the certificate's file", "The certificate's private key."),
      SettingKey(
        "clientAuthorities", .text("a PEM file"), default: "none", "Senders need a certificate that these have signed."),
      SettingKey("insecureListen", .flag, default: "false", "Allows an unprotected listener off loopback."),
      LocalUsers.key,
      SettingKey(
        "senders", .sections("senders"), default: "everybody", "Who may send. The first entry that fits counts."),
    ] + ProcessSettings.keys(name: "gateway")

  package static var printConfig: String {
    SettingKey.documentation(keys, title: "Settings of an HL7 gateway") + "\n"
      + SettingKey.documentation(AllowedSender.keys, title: "Each of 'senders'") + "\n"
      + SettingKey.documentation(AllowedSender.codeKeys, title: "Each of a sender's 'codes'")
  }

  /// - Parameter path: nil: the defaults, and a missing table is an error.
  package init(path: String?) throws {
    let section: SettingsSection =
      try path.map { try SettingsSection.load(path: $0, keys: Self.keys) }
      ?? SettingsSection.parse("awaitsTable: false", file: "the options", keys: Self.keys)
    (endpoint, region) = (try section.given("endpoint"), try section.given("region"))
    streamsEndpoint = try section.given("streamsEndpoint")
    (table, listen) = (try section.text("table"), try section.text("listen"))
    documents = try section.given("documents")
    bucket = try FilingService.bucket(section)
    (awaitsTable, insecureListen) = (try section.flag("awaitsTable"), try section.flag("insecureListen"))
    (certificate, key) = (try section.given("certificate"), try section.given("key"))
    localUsers = try LocalUsers(section)
    clientAuthorities = try section.given("clientAuthorities")
    senders = try section.sections("senders", keys: AllowedSender.keys).map(AllowedSender.init)
    timeZone = try SiteZone.read(section)
    process = try ProcessSettings(section)
    if section.has("senders"), senders.isEmpty { throw section.refusal(of: "senders", "lists nobody") }
    for name: String in ["key", "clientAuthorities"] where section.has(name) && certificate == nil {
      throw section.refusal(of: name, "needs 'certificate'")
    }
  }

  /// Whether other users of this machine are refused. They all have the same address.
  var checksUser: Bool { clientAuthorities == nil && HostPort(listen).map(localUsers.closes) == true }

  /// Anybody can write any name into MSH. Only a certificate or an address says who is sending.
  var isProtected: Bool {
    certificate != nil
      && (clientAuthorities != nil || (!senders.isEmpty && senders.allSatisfy { !$0.networks.isEmpty }))
  }
}
