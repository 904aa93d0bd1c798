public import TLS

/// The address of an HTTP server: `http://host[:port]` or `https://host[:port]`.
public struct Endpoint: Hashable, Sendable, CustomStringConvertible {
  public var host: String
  public var port: Int
  /// Spoken to with TLS.
  public var isSecure: Bool
  /// With these files both ends prove that they are members of one cluster.
  public private(set) var member: MemberFiles?
  /// A file with the access key for this server. It is read again when the key is replaced.
  public var keyFile: String? = AWSCredentials.variable(AWSCredentials.keyFileVariable).flatMap {
    $0.isEmpty ? nil : $0
  }

  public init(host: String, port: Int, isSecure: Bool = false) {
    self.host = host
    self.port = port
    self.isSecure = isSecure
  }

  /// Takes a URL, with or without a port and a closing slash, or plain `host:port`; nil for anything else.
  public init?(_ text: String) {
    var rest = text[...]
    let isSecure = rest.hasPrefix("https://")
    let scheme = isSecure ? "https://" : rest.hasPrefix("http://") ? "http://" : ""
    rest = rest.dropFirst(scheme.count)
    if rest.hasSuffix("/") { rest = rest.dropLast() }
    guard !rest.contains("/"), !rest.contains("@") else { return nil }
    guard let colon = rest.lastIndex(of: ":"), !rest.hasSuffix("]") else {
      guard !scheme.isEmpty, !rest.isEmpty else { return nil }
      self.init(host: Self.unbracketed(rest), port: isSecure ? 443 : 80, isSecure: isSecure)
      return
    }
    guard let port = Int(rest[rest.index(after: colon)...]), (1...65_535).contains(port), colon != rest.startIndex
    else { return nil }
    self.init(host: Self.unbracketed(rest[..<colon]), port: port, isSecure: isSecure)
  }

  /// What options take where there may be several: URLs with commas between them.
  public static func list(_ text: String) throws(EndpointError) -> [Endpoint] {
    var endpoints: [Endpoint] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      guard let endpoint = Endpoint(String(part)) else {
        // What stands before an @ may be a password.
        let shown: String = part.lastIndex(of: "@").map { "…\(part[$0...])" } ?? String(part)
        throw EndpointError(description: "'\(shown)' is not an endpoint; use http://HOST:PORT or https://HOST")
      }
      endpoints.append(endpoint.reached(as: endpoint.isSecure ? MemberFiles.ofEnvironment : nil))
    }
    return endpoints
  }

  /// The endpoint with mutual TLS; unchanged for nil.
  public func reached(as member: MemberFiles?) -> Endpoint {
    var endpoint: Endpoint = self
    if let member { (endpoint.isSecure, endpoint.member) = (true, member) }
    return endpoint
  }

  private static func unbracketed(_ text: Substring) -> String {
    text.hasPrefix("[") && text.hasSuffix("]") ? String(text.dropFirst().dropLast()) : String(text)
  }

  /// What ``keyFile`` holds now; nil if it cannot be read.
  public var storedKey: AWSCredentials? { keyFile.flatMap { try? AWSCredentials(keyFile: $0) } }

  /// The value of the `Host` header. Services that sign what they hear expect no port where it is that of https.
  public var authority: String {
    let name = host.contains(":") ? "[\(host)]" : host
    return isSecure && port == 443 ? name : "\(name):\(port)"
  }

  public var description: String { "\(isSecure ? "https" : "http")://\(authority)" }
}

/// A text that names no endpoint.
public struct EndpointError: Error, Equatable, Sendable, CustomStringConvertible {
  public var description: String
}
