internal import Glibc
package import OS
package import Topology

/// Two servers of which one follows the other. Which one follows is told by its data, so that they may change places.
extension PostgresServer {

  static let readyTimeoutMs = 30_000

  private var partnerPath: String { "\(folder.folder(of: name))/partner" }

  package var partner: ClusterPlan.Partner? {
    let fields = Files.text(partnerPath)?.split(whereSeparator: \.isWhitespace) ?? []
    guard fields.count == 2, let port = Int(fields[1]) else { return nil }
    return ClusterPlan.Partner(name: String(fields[0]), port: port)
  }

  /// Notes who the partner is, before either starts.
  func meet(_ partner: ClusterPlan.Partner?) throws(CommandError) {
    guard let partner else { return try Files.removeTree(partnerPath) }
    try Files.replace(partnerPath, with: "\(partner.name) \(partner.port)\n")
  }

  /// Copies the data of the partner, which has to take writes or be about to, and follows it from the next start on.
  package func follow(_ partner: ClusterPlan.Partner) throws(CommandError) {
    let source = PostgresServer(folder, partner.name)
    try source.wait("PostgreSQL \(partner.name) takes no connections, so that \(name) cannot copy it") {
      source.isRunning && source.announced?.state.hasPrefix("ready") == true
    }
    // The helper processes of a killed server may still write there.
    try vacate()
    // Only a server that has run has this file. It may have commits that its partner lacks.
    if Files.exists("\(dataPath)/postmaster.opts") { _ = try stepDown() }
    try makeDataFolder()
    let place: String = url(of: partner)
    try run(
      source.programs().command(
        "pg_basebackup", ["-D", dataPath, "-d", place, "-w", "-X", "stream", "-c", "fast", "-R", "--no-sync"]))
    try Files.replace(passwordPath, with: Files.text(source.passwordPath) ?? "")
  }

  /// How this server reaches its partner.
  private func url(of partner: ClusterPlan.Partner) -> String {
    PostgresLogin(folder, partner.name).url(ports: [partner.port], isSecure: requiresTLS) + "&application_name=\(name)"
  }

  /// A standby keeps its partner's URL in its data. The port, the folder's path or the use of TLS may have changed since.
  /// A detached standby stays detached.
  func updateConnection() throws(CommandError) {
    guard isStandby, let partner else { return }
    // The URL has no quotes: they are escaped.
    let line: String = "primary_conninfo = '\(url(of: partner))'"
    let last: Substring? = Files.text(settingsPath)?.split(separator: "\n").last { $0.hasPrefix("primary_conninfo") }
    if ![line, Self.detached].contains(String(last ?? "")) { try addSetting(line) }
  }

  private static let detached: String = "primary_conninfo = ''"
  private var settingsPath: String { "\(dataPath)/postgresql.auto.conf" }

  /// Overrides earlier lines with that key.
  func addSetting(_ line: String) throws(CommandError) {
    try Self.writeOwnedFile(settingsPath, (Files.text(settingsPath) ?? "") + line + "\n")
  }

  func wait(_ failure: String, until condition: () -> Bool) throws(CommandError) {
    let deadline = ContinuousClock.now + .milliseconds(Self.readyTimeoutMs)
    while !condition() {
      guard ContinuousClock.now < deadline else { throw CommandError(failure) }
      Pause.milliseconds(5)
    }
  }

  // MARK: The standby

  /// Whether it follows its partner.
  package var isStandby: Bool { Files.exists("\(dataPath)/standby.signal") }

  /// Whether what its partner commits arrives: PostgreSQL has a process for that.
  package var isReceiving: Bool {
    guard let pid = announced?.pid else { return false }
    return ProcessIdentity.children(of: pid).contains { child in
      Files.text("/proc/\(child)/cmdline")?.contains("walreceiver") == true
    }
  }

  /// From here on it gets nothing more of what its partner commits.
  package func detach() throws(CommandError) {
    try addSetting(Self.detached)
    guard let pid = announced?.pid, Glibc.kill(pid, SIGHUP) == 0 else { throw CommandError("\(name) is down") }
    try wait("\(name) is still a standby") { !isReceiving }
  }

  /// Returns when it takes writes.
  package func promote() throws(CommandError) {
    try Files.replace("\(dataPath)/promote", with: "")
    guard let pid = announced?.pid, Glibc.kill(pid, SIGUSR1) == 0 else { throw CommandError("\(name) is down") }
    try wait("\(name) was promoted but does not take writes") {
      !isStandby && announced?.state.hasPrefix("ready") == true
    }
  }
}
