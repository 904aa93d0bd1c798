public import OS
internal import Settings
internal import Supervisor
public import Topology

/// What drills do to the standby of a cluster's own PostgreSQL.
public struct StandbyCommands: Sendable {
  private let folder: DataFolder
  private let server: PostgresServer
  private let partner: ClusterPlan.Partner
  private let port: Int

  /// - Throws: where `name` follows no other server.
  public init(_ folder: DataFolder, _ name: String) throws(CommandError) {
    let process = try ClusterDescription.ofRunning(folder).known(name)
    let server = PostgresServer(folder, name)
    guard process.role == .postgres, server.isStandby, let partner = server.partner,
      let port = HostPort(process.address)?.port
    else {
      throw CommandError("\(name) is not a standby; a topology declares one with postgres: {standby: NAME}")
    }
    (self.folder, self.server, self.partner, self.port) = (folder, server, partner, port)
  }

  /// A connection URL.
  public var url: String { server.url(port: port) }

  /// Of the server that it follows.
  public var primaryURL: String { server.url(port: partner.port) }

  /// The standby gets nothing more of what its primary commits.
  public func detach() throws(CommandError) { try server.detach() }

  /// The standby takes the place of its primary, which has to be down. The data of that one is set aside. Then
  /// it copies the new primary, and follows that one from its next start on.
  public func promote() throws(CommandError) {
    let old: PostgresServer = PostgresServer(folder, partner.name)
    guard let held: Int32 = try old.lockData() else {
      throw CommandError("\(partner.name) is being started: two servers would take writes")
    }
    defer { FileLock.release(held) }
    let primary = try ClusterDescription.ofRunning(folder).known(partner.name)
    guard primary.state(in: folder) == .down else {
      throw CommandError("\(partner.name) still runs: two servers would take writes")
    }
    try server.promote()
    try old.follow(ClusterPlan.Partner(name: server.name, port: port))
  }
}
