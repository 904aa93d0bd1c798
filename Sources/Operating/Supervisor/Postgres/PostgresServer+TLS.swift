internal import OS
internal import Topology

extension PostgresServer {
  /// Exists while the server takes only TLS.
  private var tlsMarkPath: String { "\(folder.folder(of: name))/tls" }

  var requiresTLS: Bool { Files.exists(tlsMarkPath) }

  /// Notes it before the server starts.
  func requireTLS(_ isRequired: Bool) throws(CommandError) {
    guard isRequired != requiresTLS else { return }
    if isRequired { try Files.replace(tlsMarkPath, with: "") } else { try Files.removeTree(tlsMarkPath) }
  }

  var tlsSettings: [String] {
    let file: String = CertificateFolder(of: folder).file(name)
    return requiresTLS ? ["ssl=on", "ssl_cert_file=\(file)", "ssl_key_file=\(file)"] : []
  }
}
