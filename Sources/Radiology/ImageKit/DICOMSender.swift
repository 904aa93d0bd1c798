internal import Items
internal import ServiceKit
internal import Settings

/// A device that may store without an access key.
package struct DICOMSender: Sendable {
  static let listKey = SettingKey(
    "senders", .sections("{aeTitle, addresses}"), default: "none",
    "The only devices that may use C-STORE without an access key.")

  private static let keys = [
    SettingKey("aeTitle", .text("a name"), "Its calling AE title."), SenderNetwork.key,
  ]

  private let title: String
  /// Empty: any address.
  private let networks: [SenderNetwork]

  /// Anybody can claim any title. Only a certificate or an address says who is sending.
  static func list(in section: SettingsSection, showCertificates: Bool) throws(SettingsError) -> [Self] {
    var senders: [Self] = []
    for entry in try section.sections("senders", keys: keys) {
      let sender = Self(title: try entry.text("aeTitle"), networks: try SenderNetwork.list(in: entry))
      guard sender.title.utf8.count <= 16, sender.title.utf8.allSatisfy({ (32...126).contains($0) }) else {
        throw entry.refusal(of: "aeTitle", "takes at most 16 characters of ASCII")
      }
      guard showCertificates || !sender.networks.isEmpty else {
        throw entry.refusal(of: "aeTitle", "needs 'addresses', because anybody can claim a title")
      }
      senders.append(sender)
    }
    if section.has("senders"), senders.isEmpty { throw section.refusal(of: "senders", "lists nobody") }
    return senders
  }

  /// Its entry in a settings file.
  var json: JSONValue { .members(["aeTitle": .text(title), "addresses": .array(networks.map { .text($0.text) })]) }

  package func matches(title: String, address: String) -> Bool {
    title == self.title && (networks.isEmpty || networks.contains { $0.contains(address) })
  }
}
