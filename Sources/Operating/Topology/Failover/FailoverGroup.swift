package import OS
package import TLS

/// Three PostgreSQL servers under Patroni, and three members of etcd. Each of the six has this as its settings file.
package struct FailoverGroup: Codable, Sendable {
  package struct Member: Codable, Equatable, Sendable {
    package var name: String
    /// For clients.
    package var port: Int
    /// Of Patroni's REST API.
    package var apiPort: Int

    /// A server calls all others at this loopback address, where its own relays listen. No other running server has
    /// its port, so a copy of a cluster never reaches the original.
    package var relayHost: String { "127.1.\(port >> 8).\(port & 255)" }
  }

  package var name: String
  package var servers: [Member]
  package var etcd: [Member]
  package var isSynchronous: Bool

  package static func load(_ path: String) throws(CommandError) -> Self {
    guard let bytes = try Files.read(path), let group = try? JSONCoding.decode(Self.self, from: bytes) else {
      throw CommandError("\(path) is gone or damaged; gantry cluster down, then up, writes it again")
    }
    return group
  }

  /// What a member shows to etcd and Patroni, and whom it trusts.
  package static func credentials(of member: String, in folder: DataFolder) -> MemberFiles {
    let own = "\(folder.folder(of: member))/member.pem"
    return MemberFiles(certificate: own, key: own, authority: "\(folder.folder(of: member))/authority.pem")
  }

  /// A writer to etcd or Patroni can run commands as the servers' user. So both always demand a certificate. Each start
  /// makes an authority for this alone, and drops its key.
  package func issueCredentials(in folder: DataFolder) throws(CommandError) {
    let authority = CertificateFolder("\(folder.folder(of: servers[0].name))/signing")
    try Files.removeTree(authority.path)
    defer { try? Files.removeTree(authority.path) }
    try authority.create()
    for member in servers + etcd {
      let files = Self.credentials(of: member.name, in: folder)
      let order = try CertificateOrder(member.name, .member, hosts: servers.map(\.relayHost))
      let issued = try order.issued(by: try authority.signer(), days: CertificateOrder.authorityDays)
      try Files.replace(files.certificate, with: issued)
      try Files.replace(files.authority, with: try CertificateFolder.read(authority.bundlePath).text)
    }
  }
}
