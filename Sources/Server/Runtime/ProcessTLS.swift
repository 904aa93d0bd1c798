import Logging
import NIOCore
import Settings
import TLS
import Telemetry

/// The certificates of a node or a coordinator, and their metrics.
struct ProcessTLS: Sendable {
  private static let lookInterval: TimeAmount = .seconds(5)

  let files: MemberFiles
  let member: MemberTLS
  private let own: ServerTLS?
  private let failures: Counter

  /// Nil if TLS is off.
  init?(_ settings: TLSSettings?, api: APICertificate? = nil, _ registry: inout MetricRegistry, _ logger: Logger) throws
  {
    guard let settings else { return nil }
    files = MemberFiles(certificate: settings.certificate, key: settings.key, authority: settings.authority)
    let member: MemberTLS = try MemberTLS(files, logger: logger)
    self.member = member
    own = try api.map {
      try ServerTLS(
        certificate: $0.certificate, key: $0.key, protocols: ServerTLS.httpProtocols, members: member, logger: logger)
    }
    failures = registry.counter("gantry_tls_handshake_failures_total", help: "Callers whose TLS handshake failed.")
    register(in: &registry)
  }

  var api: ServerTLS { counted(own ?? ServerTLS(member, for: .anybody)) }
  var admin: ServerTLS { counted(ServerTLS(member, for: .membersAndMonitors)) }
  var links: (listening: ServerTLS, dialing: MemberTLS) { (counted(ServerTLS(member, for: .members)), member) }

  /// Looks at the files even if nobody connects, so that bad and expiring ones are logged soon.
  func watch(on loop: any EventLoop) {
    loop.scheduleRepeatedTask(initialDelay: Self.lookInterval, delay: Self.lookInterval) { _ in _ = areFilesRefused }
  }

  private var areFilesRefused: Bool { [member.areFilesRefused, own?.areFilesRefused].contains(true) }

  private func counted(_ server: ServerTLS) -> ServerTLS {
    var server: ServerTLS = server
    server.onFailure = { failures.add() }
    return server
  }

  private func register(in registry: inout MetricRegistry) {
    let name: String = "gantry_tls_expiry_timestamp_seconds"
    let help: String = "When a certificate in use expires, in seconds since 1970."
    registry.sampledGauge(name, help: help, labels: [("certificate", "member")]) { Double(member.expiry) }
    registry.sampledGauge(name, help: help, labels: [("certificate", "authority")]) { Double(member.authorityExpiry) }
    if let own { registry.sampledGauge(name, help: help, labels: [("certificate", "api")]) { Double(own.expiry) } }
    registry.sampledGauge("gantry_tls_files_refused", help: "1 while the files are bad and older ones stay in use.") {
      areFilesRefused ? 1 : 0
    }
  }
}
