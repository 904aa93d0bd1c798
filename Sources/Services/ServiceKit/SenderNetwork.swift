internal import Glibc
package import Settings

/// A range of addresses. IPv4 is held in its IPv6 form, as a listener for both sees it.
package struct SenderNetwork: Sendable {
  package static let key = SettingKey(
    "addresses", .texts("addresses or networks"), default: "any", "Where it connects from: 10.1.0.0/16.")

  package let text: String
  private let prefix: [Bool]

  /// Empty if the section lacks ``key``.
  package static func list(in section: SettingsSection) throws(SettingsError) -> [Self] {
    let addresses = try section.texts("addresses")
    let networks = addresses.compactMap { Self($0) }
    if section.has("addresses"), networks.isEmpty || networks.count != addresses.count {
      throw section.refusal(of: "addresses", "takes numeric addresses or networks, such as 10.1.2.3 or 10.1.0.0/16")
    }
    return networks
  }

  package init?(_ text: String) {
    let parts: [Substring] = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let width: Int = text.contains(":") ? 128 : 32
    var bytes: [UInt8] = [UInt8](repeating: 0, count: 16)
    guard inet_pton(AF_INET6, width == 32 ? "::ffff:\(parts[0])" : "\(parts[0])", &bytes) == 1,
      width == 128 || text.contains("."), let length: Int = parts.count == 2 ? Int(parts[1]) : width,
      (0...width).contains(length)
    else { return nil }
    self.text = text
    prefix = (0..<(128 - width + length)).map { (bit: Int) in bytes[bit / 8] & (UInt8(0x80) >> (bit % 8)) != 0 }
  }

  package func contains(_ address: String) -> Bool { SenderNetwork(address)?.prefix.starts(with: prefix) ?? false }
}
