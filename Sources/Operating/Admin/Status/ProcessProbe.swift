internal import Client
internal import Items
internal import OS
internal import Settings
internal import TLS

/// Asks a process of this host whether it serves. With TLS its admin port demands a certificate, which the HTTP checks of
/// service managers cannot show.
public struct ProcessProbe: Sendable {
  public struct Finding: Sendable {
    public let isGood: Bool
    public let text: String

    public var json: String { JSONValue.members(["ok": .bool(isGood), "text": .text(text)]).compact }
  }

  private static let timeoutMs: Int = 3_000
  private static let pollMs: Int = 200

  private let name: String
  private let endpoint: Endpoint

  public init(config: String, isNode: Bool) throws {
    // The process may have been started with --insecure-listen.
    if isNode {
      let settings: NodeSettings = try .load(path: config, insecureListen: true)
      (name, endpoint) = (settings.name, try Self.endpoint(settings.admin, settings.tls))
    } else {
      let settings: CoordinatorSettings = try .load(path: config, insecureListen: true)
      (name, endpoint) = (settings.name, try Self.endpoint(settings.admin, settings.tls))
    }
  }

  /// - Parameter progress: hears each new reason to wait.
  public func ask(onlyAlive: Bool, seconds: Int, progress: (String) -> Void) async -> Finding {
    let http: HTTPClient = HTTPClient()
    let deadline: ContinuousClock.Instant = .now + .seconds(seconds)
    var finding: Finding = await ask(http, onlyAlive)
    var told: String = ""
    while !finding.isGood, ContinuousClock.now < deadline {
      if told != finding.text { progress(finding.text) }
      told = finding.text
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
      finding = await ask(http, onlyAlive)
    }
    await http.shutDown()
    return finding
  }

  private func ask(_ http: HTTPClient, _ onlyAlive: Bool) async -> Finding {
    let level: Readiness.Level = onlyAlive ? .started : .serving
    do {
      switch try await http.get(level.rawValue, from: endpoint, timeoutMs: Self.timeoutMs).status {
      case 200: return Finding(isGood: true, text: "\(name) \(onlyAlive ? "runs" : "serves")")
      case 503: return Finding(isGood: false, text: "\(name) runs, but does not serve; do the other nodes run?")
      case let status: return Finding(isGood: false, text: "\(name) answers with HTTP status \(status)")
      }
    } catch {
      return Finding(isGood: false, text: "\(name) cannot be asked: \(error)")
    }
  }

  private static func endpoint(_ admin: String, _ tls: TLSSettings?) throws -> Endpoint {
    guard let address: HostPort = HostPort(admin) else { fatalError("Settings were loaded with a bad 'admin'.") }
    let host: String = ["0.0.0.0": "127.0.0.1", "::": "::1"][address.host] ?? address.host
    let files: MemberFiles? = tls.map { MemberFiles(certificate: $0.certificate, key: $0.key, authority: $0.authority) }
    // A file that cannot be read is the caller's failure, and says nothing about the process.
    if let files { _ = try MemberTLS(files) }
    return Endpoint(host: host, port: address.port).reached(as: files)
  }
}
