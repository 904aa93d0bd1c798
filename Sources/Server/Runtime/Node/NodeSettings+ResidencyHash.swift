package import Catalog
import Digests
package import Settings

extension NodeSettings {
  /// HMAC-SHA256 with the key in the file. The key stays in this process.
  package func residencyHash() throws(SettingsError) -> ResidencyHash? {
    guard let residencyKeyFile else { return nil }
    let key = HMAC256(key: try ResidencySettings.key(in: residencyKeyFile))
    return { key.code(of: $0) }
  }
}
