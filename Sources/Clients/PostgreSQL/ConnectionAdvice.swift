/// What to do where a connection is refused and waiting does not help. libpq says what is wrong, but not that; its words
/// are those of its release 15, of OpenSSL and of PgBouncer, in English, since a process's own locale is "C".
package enum ConnectionAdvice {
  private static let known: [(sign: String, advice: String)] = [
    (
      "certificate verify failed",
      "give the file of the authority that signed the server's certificate: sslrootcert=FILE in the URL"
    ),
    (
      "does not match host name",
      "connect by a name listed in the server's certificate, or give the server one with this name"
    ),
    (
      "server does not support SSL",
      "switch TLS on in the server (ssl = on); over a network that you trust, sslmode=disable in the URL turns TLS off"
    ),
    (
      "root certificate file",
      "give the file of the authority that signed the server's certificate: sslrootcert=FILE in the URL"
    ),
    ("could not read root certificate", "give a readable PEM file: sslrootcert=FILE in the URL"),
    (
      "not allowed in statement pooling mode",
      "the sink needs transactions: set pool_mode = transaction or pool_mode = session in PgBouncer"
    ),
    (
      "unsupported startup parameter",
      "PgBouncer refuses it: list it under ignore_startup_parameters there, or leave it out of the URL"
    ),
  ]

  /// Nil where waiting may mend it, or nothing is known.
  package static func of(_ message: String) -> String? { known.first { message.contains($0.sign) }?.advice }
}

extension PostgresError {
  var withAdvice: PostgresError {
    if isWithoutPrimary {
      var copy = self
      copy.message += "; a standby has to be promoted, or the URL has to name the server that takes writes"
      return copy
    }
    guard let advice = ConnectionAdvice.of(message) else { return self }
    var copy = self
    copy.message += "; \(advice)"
    return copy
  }
}
