internal import CCertificates
internal import Glibc
internal import NIOCore
public import OS
package import TLS

/// What a certificate is issued for.
public struct CertificateOrder: Sendable {
  public enum Kind: String, Sendable {
    /// A node, a coordinator or an operator. It may read and change everything.
    case member
    /// A server that is no member, such as PostgreSQL.
    case edge
    /// A client that may only read the pages of admin ports.
    case monitor
  }

  public static let daysByDefault: Int = 365
  public static let authorityDays: Int = 3_650
  package static let daySeconds: Int = 86_400
  /// A new certificate is valid at once, also for a peer whose clock is behind.
  private static let backdatedSeconds: Int = 3_600
  private static let hostsMax: Int = 100
  private static let loopback: [String] = ["DNS:localhost", "IP:127.0.0.1", "IP:::1"]

  let name: String
  package let kind: Kind
  package var names: [String]

  /// - Parameter hosts: names and addresses by which clients call its owner, besides those of loopback.
  public init(_ name: String, _ kind: Kind, hosts: [String] = []) throws(CommandError) {
    let hostsMax: Int = kind == .monitor ? 0 : Self.hostsMax
    guard hosts.count <= hostsMax else {
      throw CommandError("a certificate of the kind \(kind.rawValue) takes at most \(hostsMax) hosts", exitCode: 2)
    }
    (self.name, self.kind) = (name, kind)
    names = kind == .monitor ? [] : Self.loopback
    if kind == .member { names.append("DNS:\(MemberFiles.name)") }
    for host in hosts {
      guard let entry: String = Self.entry(host) else {
        throw CommandError("'\(host)' is no host name or IP address for a certificate", exitCode: 2)
      }
      if !names.contains(entry) { names.append(entry) }
    }
  }

  /// The order that gives a successor of the certificate.
  package init(_ name: String, like file: PEMFile) {
    self.name = name
    names = file.names
    kind = file.isOfMember ? .member : file.names.isEmpty ? .monitor : .edge
  }

  /// Nil if it is neither an address nor a host name.
  static func entry(_ host: String) -> String? {
    if let address: String = (try? SocketAddress(ipAddress: host, port: 0))?.ipAddress { return "IP:" + address }
    let labels: [Substring] = host.trimmingPrefix("*.").split(separator: ".", omittingEmptySubsequences: false)
    let isName: Bool = labels.allSatisfy { (label: Substring) -> Bool in
      !label.isEmpty && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
    }
    return isName && host.count <= 253 && host.lowercased() != MemberFiles.name ? "DNS:" + host.lowercased() : nil
  }

  /// A new key and its certificate, as PEM. It does not outlive its signer.
  package func issued(by signer: PEMFile, days: Int) throws(CommandError) -> String {
    let now: Int = time(nil)
    guard signer.expiries[0] > now else {
      throw CommandError("\(signer.path) has expired; begin a new one: gantry certificates rotate --authority add")
    }
    let usage: String = kind == .member ? "serverAuth,clientAuth" : kind == .edge ? "serverAuth" : "clientAuth"
    let end: Int = min(now + days * Self.daySeconds, signer.expiries[0])
    return try Self.text(
      gantry_certificate_issue(
        name, usage, names.joined(separator: ","), now - Self.backdatedSeconds, end, signer.text),
      or: "cannot sign with \(signer.path): it must hold the authority's certificate and key")
  }

  /// Each authority has a name of its own, because verifiers look for a signer by name.
  static func newAuthority() throws(CommandError) -> String {
    let name: String = "Gantry authority \(String(UInt64.random(in: .min ... .max), radix: 16))"
    let now: Int = time(nil)
    return try text(
      gantry_certificate_issue(name, "", "", now - backdatedSeconds, now + authorityDays * daySeconds, nil),
      or: "cannot make an authority")
  }

  private static func text(_ made: UnsafeMutablePointer<CChar>?, or failure: String) throws(CommandError) -> String {
    guard let made else { throw CommandError(failure) }
    defer { free(made) }
    return String(cString: made)
  }
}
