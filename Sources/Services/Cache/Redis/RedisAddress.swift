package import Settings

/// A URL without a password.
package struct RedisAddress: Sendable {
  package static let form = "redis://[USER@]HOST[:PORT][/NUMBER]"

  package let server: HostPort
  let user: String?
  let database: Int
  let passwordFile: String?

  package init?(_ url: String, passwordFile: String? = nil) {
    guard url.hasPrefix("redis://"), !url.contains("?") else { return nil }
    let parts = url.dropFirst("redis://".count).split(separator: "/", maxSplits: 1)
    let names = parts.first?.split(separator: "@") ?? []
    guard let host = names.last, let server = HostPort(String(host)) ?? HostPort("\(host):6379"),
      names.count == 1 || names.count == 2 && !names[0].contains(":"),
      let database = parts.count == 2 ? Int(parts[1]) : 0
    else { return nil }
    (self.server, self.database, self.passwordFile) = (server, database, passwordFile)
    user = names.count == 2 ? String(names[0]) : nil
  }
}
