internal import Glibc
package import OS
internal import ServiceKit
package import Topology

/// Makes the servers' files. Each server has the same passwords.
/// ```
/// NAME/data/pgdata  PostgreSQL's own. Patroni may replace it, so the servers' user owns its parent too.
/// NAME/pgpass       the password of the role for clients
/// NAME/superuser    the password with which Patroni manages and copies the servers; written last
/// ```
extension FailoverGroup {
  package static func checkPrograms() throws(CommandError) {
    let missing = ["patroni", "etcd"].filter { !Program.canRun($0) }
    guard !missing.isEmpty else { return try EtcdSetup.check(version: ProgramTrial.run("etcd", "--version")) }
    throw CommandError(
      "automatic failover needs \(missing.joined(separator: " and ")) on the PATH; install with: apt-get install "
        + "patroni python3-etcd python3-idna etcd-server, or do without a mirror: --no-sink")
  }

  /// Comes before the start of any member.
  func prepare(in folder: DataFolder, requiresTLS: Bool) throws(CommandError) {
    let all = servers.map { PostgresServer(folder, $0.name, isUnderPatroni: true) }
    for server in all {
      let parent = folder.dataPath(of: server.name)
      guard !Files.exists("\(parent)/PG_VERSION") else { throw server.otherKind }
      try PostgresServer.makeOwnedFolder(parent)
      try server.requireTLS(requiresTLS)
    }
    let known = all.first { Files.exists($0.superuserPath) && Files.exists($0.passwordPath) }
    if known == nil { try create(all) }
    for server in all {
      for file in [\PostgresServer.passwordPath, \.superuserPath] where !Files.exists(server[keyPath: file]) {
        try Files.replace(server[keyPath: file], with: Files.text((known ?? all[0])[keyPath: file]) ?? "")
      }
    }
    try issueCredentials(in: folder)
  }

  /// The servers begin as equal copies, and Patroni elects one. An interrupted start of its own making could leave a
  /// database without the role.
  private func create(_ all: [PostgresServer]) throws(CommandError) {
    if let used = all.first(where: { Files.exists("\($0.dataPath)/postmaster.opts") }) {
      throw CommandError(
        "\(used.passwordPath) or \(used.superuserPath) is gone, and no other server has both; put them back")
    }
    let (first, superuser) = (all[0], ServerPassword.random())
    try first.create()
    try first.execute("ALTER ROLE postgres PASSWORD '\(superuser)'\n", in: "postgres", try first.programs())
    for other in all.dropFirst() {
      try Files.removeTree(other.dataPath)
      try other.run(Program(executable: "cp", arguments: ["-a", first.dataPath, other.dataPath]))
    }
    try first.run(Program(executable: "sync", arguments: ["-f"] + all.map(\.dataPath)))
    try Files.replace(first.superuserPath, with: superuser)
    try Files.syncNames(in: first.folder.folder(of: first.name))
  }
}

extension PostgresServer {
  var superuserPath: String { "\(folder.folder(of: name))/superuser" }

  var otherKind: CommandError {
    CommandError("the data of \(name) was made with another setting of 'failover'; give 'postgres' another name")
  }
}
