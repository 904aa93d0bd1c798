/// Where a coordinator sends its spans: an OTLP/HTTP receiver.
public struct TraceDestination: Equatable, Sendable {
  /// Scheme, host and port.
  public var origin: String
  public var path: String

  /// The same in a topology.
  public static let key: SettingKey = SettingKey(
    "tracesEndpoint", .text("a URL, e.g. http://127.0.0.1:4318"), default: "none",
    "An OTLP/HTTP receiver for the spans of requests with a sampled 'traceparent'. Without a path: /v1/traces.")

  public static func read(_ section: SettingsSection) throws(SettingsError) -> TraceDestination? {
    guard section.has(key.name) else { return nil }
    let url: String = try section.text(key.name)
    if url == "none" { return nil }
    guard let destination: TraceDestination = TraceDestination(url) else {
      throw section.refusal(of: key.name, "takes http://HOST:PORT or https://HOST, with or without a path")
    }
    return destination
  }

  private init?(_ url: String) {
    guard let scheme: String = ["http://", "https://"].first(where: url.hasPrefix),
      url.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
    else { return nil }
    let authority: String = String(url.dropFirst(scheme.count).prefix { $0 != "/" })
    let hasPort: Bool = authority.contains(":") && !authority.hasSuffix("]")
    guard !authority.isEmpty, !authority.contains("@"), !hasPort || (HostPort(authority)?.port ?? 0) > 0 else {
      return nil
    }
    origin = scheme + authority
    let rest: Substring = url.dropFirst(origin.count)
    path = rest.count > 1 ? String(rest) : "/v1/traces"
  }

  var yaml: String { "\(Self.key.name): \(SettingsValue.quoted(origin + path))\n" }
}
