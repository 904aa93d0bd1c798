package import Client
internal import Glibc
internal import KeyRings
package import OS
internal import Settings

/// The keys of a local cluster:
/// ```
/// users.keyring      seals users and session tokens
/// master.key         only if the topology names no master key
/// NAME.credentials   the access key of the administrator, and of each process that is a client
/// required           exists once the cluster was started with authentication
/// ```
package struct KeyFolder: Sendable {
  package static let administrator: String = "administrator"

  package let path: String

  /// The dot keeps the name apart from those of processes.
  package init(of cluster: DataFolder) { path = cluster.folder(of: "keys.d") }

  package var ringPath: String { "\(path)/users\(KeyRing.suffix)" }
  package var masterPath: String { "\(path)/master.key" }
  private var requiredPath: String { "\(path)/required" }
  private var markPath: String { "\(path)/.of-cluster" }

  package var belongsToCluster: Bool { Files.exists(markPath) }

  var requiresAuthentication: Bool { Files.exists(requiredPath) }

  /// Lets the next start go without authentication.
  package func waiveAuthentication() throws(CommandError) { try Files.removeTree(requiredPath) }

  package func keyFile(of user: String) -> String { "\(path)/\(user).credentials" }

  /// The users whose keys are kept here.
  package var users: [String] {
    Files.names(in: path).filter { $0.hasSuffix(".credentials") }.map { String($0.dropLast(".credentials".count)) }
      .sorted()
  }

  /// Makes what a start needs and does not find.
  package func provide(for topology: Topology) throws(CommandError) {
    let ring: AuthenticationSettings.Ring? = topology.authentication.ring
    guard ring != nil || !requiresAuthentication else {
      throw CommandError(
        "this cluster requires authentication, and \(topology.source) does not; add `authentication: required`, or "
          + "start it with --without authentication")
    }
    guard ring != nil || topology.generatesMasterKey else { return }
    try claim(beside: [])
    let needsMaster: Bool = topology.generatesMasterKey || ring?.master == .file(masterPath)
    do throws(KeyRingError) {
      if needsMaster, !Files.exists(ringPath) { try MasterKeys.createFile(masterPath) }
      if let ring { try provideRing(under: ring.master) }
    } catch { throw CommandError("\(error)") }
    if ring != nil { close(creat(requiredPath, 0o600)) }
    for user in topology.enrolledUsers where !Files.exists(keyFile(of: user.name)) {
      try AWSCredentials.random().write(to: keyFile(of: user.name))
    }
    try Files.syncNames(in: path)
  }

  /// For a restore: the user may have put the master key back.
  package func adopt() throws(CommandError) { try claim(beside: ["master.key"]) }

  private func claim(beside allowed: [String]) throws(CommandError) {
    guard belongsToCluster || Files.names(in: path).allSatisfy(allowed.contains) else {
      throw CommandError("\(path) exists and does not belong to a Gantry cluster; move it away")
    }
    try Files.makeFolder(path)
    close(creat(markPath, 0o600))
  }

  /// A ring leaves the master key beside it once the cluster has a better one.
  private func provideRing(under master: MasterKeySource) throws(KeyRingError) {
    if master != .file(masterPath), (try? KeyRing.read(ringPath, master: .file(masterPath))) != nil {
      try KeyRing.move(ringPath, from: .file(masterPath), to: master)
    }
    _ = try KeyRing.open(ringPath, master: master, create: true)
  }

  /// Gives a trial the keys that open the real cluster's archive. Access keys are made anew.
  func copySecrets(from real: KeyFolder) throws(CommandError) {
    for (source, copy) in [(real.markPath, markPath), (real.masterPath, masterPath), (real.ringPath, ringPath)] {
      guard let bytes = try Files.read(source) else { continue }
      try Files.makeFolder(path)
      let file = creat(copy, 0o600)
      guard file >= 0 else { throw .system("cannot write \(copy)", errno) }
      defer { close(file) }
      try Files.write(bytes, to: file, copy)
    }
  }

  func wipe() throws(CommandError) {
    if belongsToCluster { try Files.removeTree(path) }
  }
}

extension AWSCredentials {
  /// In the form of `~/.aws/credentials`.
  package var profile: String { "[default]\naws_access_key_id = \(accessKey)\naws_secret_access_key = \(secretKey)\n" }

  /// Only the owner can read the file.
  package func write(to path: String) throws(CommandError) { try Files.replace(path, with: profile) }

  package static func read(_ path: String) throws(CommandError) -> AWSCredentials {
    do { return try AWSCredentials(keyFile: path) } catch { throw CommandError("\(path) holds no access key") }
  }
}
