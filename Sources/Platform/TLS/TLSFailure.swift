/// Why files cannot be used for TLS, or why a connection failed.
public struct TLSFailure: Error, Equatable, Sendable, CustomStringConvertible {
  public let description: String

  public static let timedOut: TLSFailure = TLSFailure("no answer to the TLS handshake")
  public static let closed: TLSFailure = TLSFailure("the connection ended during the TLS handshake")
  public static let untrusted: TLSFailure = TLSFailure(
    "its certificate is not accepted: no known authority signed it for this name, or it has expired")
  static let noMember: TLSFailure = TLSFailure("its certificate is not that of a member of the cluster")

  /// BoringSSL names its reasons only in text.
  private static let meanings: [(marks: [String], failure: TLSFailure)] = [
    (["CERTIFICATE_VERIFY_FAILED", "failedToValidateHostname"], untrusted),
    (["WRONG_VERSION_NUMBER"], TLSFailure("the server does not speak TLS")),
    (["CERTIFICATE_REQUIRED"], TLSFailure("it demands a client certificate")),
    (["ALERT_UNKNOWN_CA", "ALERT_CERTIFICATE", "ALERT_BAD_CERT"], TLSFailure("it does not accept our certificate")),
    (["EOF during"], closed),
  ]

  init(_ description: String) { self.description = description }

  init(connection error: any Error) {
    let reason: String = "\(error)"
    let known: TLSFailure? = Self.meanings.first { $0.marks.contains { reason.contains($0) } }?.failure
    self = known ?? TLSFailure("TLS failed: \(reason)")
  }
}
