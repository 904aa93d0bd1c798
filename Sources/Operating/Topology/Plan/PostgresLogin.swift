/// How clients log in to a PostgreSQL server of the cluster.
package struct PostgresLogin {
  /// The role, which owns the database and may do nothing else, and its database.
  package static let role = "gantry"

  package let passwordPath: String
  private let bundlePath: String

  package init(_ folder: DataFolder, _ server: String) {
    passwordPath = "\(folder.folder(of: server))/pgpass"
    bundlePath = CertificateFolder(of: folder).bundlePath
  }

  /// Of several servers one takes writes.
  package func url(ports: [Int], isSecure: Bool = false) -> String {
    let hosts = ports.map { "127.0.0.1:\($0)" }.joined(separator: ",")
    return "postgresql://\(Self.role)@\(hosts)/\(Self.role)?passfile=\(Self.escaped(passwordPath))"
      + (isSecure ? "&sslmode=verify-full&sslrootcert=\(Self.escaped(bundlePath))" : "")
  }

  package static func escaped(_ path: String) -> String {
    path.utf8.map { byte in
      let isPlain = Character(UnicodeScalar(byte)).isLetter && byte < 128 || (48...57).contains(byte)
      if isPlain || "/-._".utf8.contains(byte) { return String(UnicodeScalar(byte)) }
      return "%" + String(byte >> 4, radix: 16) + String(byte & 15, radix: 16)
    }.joined()
  }

}
