internal import Items
internal import NIOCore
internal import TLS

/// Why a proxy gave no way to a host.
struct ProxyFailure: Error {
  let reason: String
}

/// The proxy that `HTTPS_PROXY` and `NO_PROXY` choose for an endpoint.
struct HTTPSProxy: Sendable {
  let address: Endpoint
  /// The value of `Proxy-Authorization`.
  let authorization: String?

  /// Nil if the endpoint is reached directly.
  init?(for endpoint: Endpoint, environment: (String) -> String? = AWSCredentials.variable) throws(ProxyFailure) {
    func variable(_ name: String) -> String { environment(name.lowercased()) ?? environment(name) ?? "" }
    guard endpoint.isSecure, endpoint.member == nil else { return nil }
    let url = variable("HTTPS_PROXY")
    guard !url.isEmpty, !Self.isDirect(endpoint, exempt: variable("NO_PROXY")) else { return nil }
    let rest = url.trimmingPrefix("http://")
    let at = rest.lastIndex(of: "@")
    let place = at.map { rest[$0...].dropFirst() } ?? rest
    guard !rest.contains("://"), let address = Endpoint("http://\(place)") else {
      throw ProxyFailure(reason: "HTTPS_PROXY must have the form http://[USER:PASSWORD@]HOST:PORT")
    }
    self.address = address
    authorization = at.map {
      let user = PercentText.decoded(String(rest[..<$0]).replacing("+", with: "%2B"))
      return "Basic " + String(decoding: Base64.encode(Array(user.utf8)), as: UTF8.self)
    }
  }

  func failure(_ what: String) -> ProxyFailure { ProxyFailure(reason: "the proxy \(address.authority) \(what)") }

  private static func isDirect(_ endpoint: Endpoint, exempt: String) -> Bool {
    let host = endpoint.host.lowercased()
    // TLS checks a numeric address against the socket's peer, which would be the proxy.
    if host == "localhost" || (try? SocketAddress(ipAddress: host, port: 0)) != nil { return true }
    return exempt.lowercased().split { $0 == "," || $0 == " " }.contains { entry in
      let suffix = ".\(entry.drop { $0 == "*" || $0 == "." })"
      return entry == "*" || ".\(host)".hasSuffix(suffix) || ".\(host):\(endpoint.port)".hasSuffix(suffix)
    }
  }
}
