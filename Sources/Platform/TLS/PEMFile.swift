internal import CCertificates
internal import Glibc
internal import NIOCore
internal import NIOSSL
internal import OS

/// A file with at least one certificate. The first is the owner's; a chain and a key may follow.
public struct PEMFile: Sendable {
  public let path: String
  public let text: String
  let certificates: [NIOSSLCertificate]

  public init(_ path: String) throws(TLSFailure) {
    let bytes: [UInt8] = try Self.read(path)
    guard let certificates: [NIOSSLCertificate] = try? NIOSSLCertificate.fromPEMBytes(bytes) else {
      throw TLSFailure("\(path) has no certificate in PEM format, or a damaged one")
    }
    self.path = path
    self.certificates = certificates
    text = String(decoding: bytes, as: UTF8.self)
  }

  /// When each certificate expires, in seconds since 1970.
  public var expiries: [Int] { certificates.map(\.notValidAfter) }

  /// The owner's alternative names, such as `DNS:localhost` and `IP:127.0.0.1`.
  public var names: [String] { certificates[0].names }

  public var isOfMember: Bool { certificates[0].isOfMember }

  /// Without the key, wherever that stands.
  public var firstCertificateText: String {
    let lines: ArraySlice<Substring> = text.split(whereSeparator: \.isNewline).drop {
      $0 != "-----BEGIN CERTIFICATE-----"
    }
    return lines.prefix { !$0.hasPrefix("-----END") }.joined(separator: "\n") + "\n-----END CERTIFICATE-----\n"
  }

  /// True even if it has expired.
  public func isSigned(by authorities: PEMFile) -> Bool { gantry_certificate_is_signed(text, authorities.text) }

  /// Why a peer that trusts `authorities` would refuse the certificate now; nil if it would not.
  public func refusal(by authorities: PEMFile) -> String? {
    gantry_certificate_check(text, authorities.text, isOfMember).map { String(cString: $0) }
  }

  /// The settings of an end that shows this certificate.
  func configuration(key keyPath: String) throws(TLSFailure) -> TLSConfiguration {
    let now: Int = time(nil)
    guard now <= expiries[0] else {
      throw TLSFailure("the certificate in \(path) has expired; replace it (gantry certificates rotate)")
    }
    guard now >= certificates[0].notValidBefore else {
      throw TLSFailure("the certificate in \(path) is not valid yet; check this machine's clock")
    }
    let bytes: [UInt8] = keyPath == path ? Array(text.utf8) : try Self.read(keyPath)
    guard let key: NIOSSLPrivateKey = try? NIOSSLPrivateKey(bytes: bytes, format: .pem) else {
      throw TLSFailure("\(keyPath) has no private key in PEM format without a passphrase")
    }
    var configuration: TLSConfiguration = .makeServerConfiguration(
      certificateChain: certificates.map { .certificate($0) }, privateKey: .privateKey(key))
    configuration.minimumTLSVersion = .tlsv12
    configuration.cipherSuites = "ECDHE+AESGCM:ECDHE+CHACHA20"
    configuration.shutdownTimeout = .zero
    return configuration
  }

  func context(_ configuration: TLSConfiguration) throws(TLSFailure) -> NIOSSLContext {
    do {
      return try NIOSSLContext(configuration: configuration)
    } catch {
      throw TLSFailure("the certificate in \(path) cannot be used (\(error)); does the key belong to it?")
    }
  }

  /// Does not wait at a pipe, because event loops call it.
  private static func read(_ path: String) throws(TLSFailure) -> [UInt8] {
    let bytes: [UInt8]
    do { bytes = try InputFile(path, waits: false).read(bytesMax: TLSLimits.fileBytesMax + 1) } catch {
      throw TLSFailure(error.description)
    }
    guard (1...TLSLimits.fileBytesMax).contains(bytes.count) else {
      throw TLSFailure("\(path) is empty, or too large for certificates")
    }
    return bytes
  }
}

extension NIOSSLCertificate {
  var isOfMember: Bool { names.contains("DNS:\(MemberFiles.name)") }

  fileprivate var names: [String] {
    _subjectAlternativeNames().compactMap { (name: _SubjectAlternativeName) -> String? in
      if name.nameType == .dnsName { return "DNS:" + String(decoding: name.contents, as: UTF8.self) }
      guard name.nameType == .ipAddress else { return nil }
      let address: SocketAddress? = try? SocketAddress(packedIPAddress: ByteBuffer(bytes: name.contents), port: 0)
      return address?.ipAddress.map { "IP:" + $0 }
    }
  }
}

extension TLSConfiguration {
  /// The peer must show a certificate that one of them signed.
  mutating func demandCertificate(of authorities: PEMFile) {
    trustRoots = .certificates(authorities.certificates)
    certificateVerification = .noHostnameVerification
  }
}
