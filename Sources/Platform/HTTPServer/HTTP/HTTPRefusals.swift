internal import Bytes
internal import NIOHTTP1

/// What a client is told whose request is refused before anybody looks at what it asks for: the same in both versions of
/// the protocol.
extension HTTPAnswer {
  static func longHead(_ limits: HTTPLimits) -> HTTPAnswer {
    HTTPAnswer(
      status: 400,
      text: "The header block is too long: a request line and its headers may have \(limits.headerBlockBytesMax) bytes "
        + "and \(limits.headerFieldsMax) fields.\n")
  }

  /// - Parameter host: the request's `Host`.
  static func strangeHost(_ host: String) -> HTTPAnswer {
    let name = HostPolicy.name(of: host).map { "The host name '\(String($0).printable)'" } ?? "This host name"
    return HTTPAnswer(
      status: 403,
      text:
        "\(name) is not served here. Add it to 'allowedHosts' of the coordinator, in the topology or in its settings "
        + "file, or start the cluster with --allowed-host NAME, or call the server as localhost.\n")
  }

  static let onlyOwner = HTTPAnswer(
    status: 403, text: "Only the user that runs this process, or root, may ask for this.\n")

  static let tls = HTTPAnswer(status: 400, text: "TLS is not spoken on this port: begin the URL with http://.\n")

  static func unreadable(_ error: HTTPParserError, _ limits: HTTPLimits) -> HTTPAnswer {
    guard error != .headerOverflow else { return longHead(limits) }
    return HTTPAnswer(status: 400, text: "The HTTP request is malformed: \(error.debugDescription).\n")
  }
}
