internal import Glibc
package import OS
internal import ServiceKit
internal import Settings
package import Topology

/// What `gantry cluster restore` does to PostgreSQL's files. Calls block.
package struct PostgresRestore: Sendable {
  private let folder: DataFolder
  private let topology: Topology
  private let servers: [PostgresServer]
  package let goesBack: Bool
  private var replay: PostgresReplay?

  /// Only reads. Throws if there is a backup to restore, and that cannot be done.
  ///
  /// - Parameter goesBack: whether a database that has survived gives way to its state at `timeMs`.
  package init(_ folder: DataFolder, _ topology: Topology, timeMs: Int?, goesBack: Bool) throws(CommandError) {
    self.goesBack = goesBack
    self.folder = folder
    self.topology = topology
    servers = PostgresServer.all(of: topology, in: folder)
    guard topology.postgres?.isStandIn == false,
      let settings = topology.archive(of: topology.regions[0].name, in: folder)
    else { return }
    let archive = PostgresArchive(settings.claimed(by: nil))
    do {
      if try needsBackup(in: archive) { replay = try PostgresReplay(archive, timeMs: timeMs) }
    } catch {
      throw CommandError(
        "PostgreSQL cannot be restored: \(error). Nothing was changed. --no-sink restores the cluster without it")
    }
  }

  private func needsBackup(in archive: PostgresArchive) throws -> Bool {
    guard servers.contains(where: \.hasData), !goesBack else { return try !archive.names().isEmpty }
    // A database that a start has made after the loss is no survivor, and neither is a former primary.
    guard topology.backsUp, let newest = try? archive.names().last else { return false }
    let readable = servers.filter { $0.database != nil }
    return !readable.isEmpty
      && readable.allSatisfy { $0.database != newest.database || archive.isAhead(newest, of: $0) }
  }

  package var isNeeded: Bool { replay != nil }

  /// The data folders that give way to the backup.
  package var displacedPaths: [String] { isNeeded ? servers.filter(\.hasData).map(\.dataPath) : [] }

  /// If ``isNeeded``, no server may run. Nil if the cluster uses no PostgreSQL.
  package func run(progress: (String) -> Void) throws(CommandError) -> StoreOutcome? {
    guard let replay else { return try withoutBackup() }
    progress("restoring PostgreSQL")
    defer { for server in servers { try? Files.removeTree(Self.workPath(of: server)) } }
    let end: PostgresReplay.End
    do { end = try restore(replay, progress) } catch { throw CommandError("PostgreSQL was not restored: \(error)") }
    guard end.isComplete else {
      return StoreOutcome("postgres", .failed, "its log has a gap, so later commits are missing", timeMs: end.timeMs)
    }
    let detail = "the role \(PostgresServer.role) has a new password in \(folder.folder(of: servers[0].name))/pgpass"
    return StoreOutcome("postgres", .restored, detail, timeMs: end.timeMs)
  }

  private func withoutBackup() throws(CommandError) -> StoreOutcome? {
    if servers.contains(where: \.hasData) {
      let detail = goesBack ? "it has no backup, so it has NOT gone back in time" : "its data has survived"
      return StoreOutcome("postgres", goesBack && topology.backsUp ? .failed : .kept, detail)
    }
    let omission = PostgresBackup.omission(in: topology, folder)
    guard !servers.isEmpty else { return omission.map { StoreOutcome("postgres", .notCovered, $0) } }
    try Files.removeTree(PostgresBackup(folder).markPath)
    let cause = omission ?? "the archive has no backup of it"
    return StoreOutcome(
      "postgres", omission == nil ? .failed : .notCovered, "it begins empty, without what was written by SQL: \(cause)")
  }

  private static func workPath(of server: PostgresServer) -> String { server.dataPath + ".restoring" }

  /// The data gets its real name last, so an interrupted restore can be repeated.
  private func restore(_ replay: PostgresReplay, _ progress: (String) -> Void) throws -> PostgresReplay.End {
    let hasStandby = topology.postgres?.standby != nil
    let password = ServerPassword.random()
    let superuser = topology.postgres?.failsOver == true ? ServerPassword.random() : nil
    for server in servers {
      try Files.removeTree(Self.workPath(of: server))
      try PostgresServer.makeOwnedFolder(Self.workPath(of: server))
    }
    let statements =
      "ALTER ROLE \(PostgresServer.role) PASSWORD '\(password)'\n"
      + "ALTER ROLE postgres PASSWORD \(superuser.map { "'\($0)'" } ?? "NULL")\n"
      + (hasStandby ? PostgresServer.standbyRights : "")
    let end = try replay.run(in: Self.workPath(of: servers[0]), then: statements)
    let copies = servers.map { Self.workPath(of: $0) + "/data" }
    for copy in copies.dropFirst() {
      _ = try OwnerCommand(words: ["cp", "-a", copies[0], copy]).run()
      if hasStandby { try PostgresServer.writeOwnedFile("\(copy)/standby.signal", "") }
    }
    _ = try OwnerCommand(words: ["sync", "-f"] + copies).run()

    // etcd remembers the leader and the timelines of the lost servers.
    for member in topology.postgres?.etcdMembers ?? [] { try Files.removeTree(folder.dataPath(of: member)) }
    for server in servers {
      if !Files.names(in: server.dataPath).isEmpty {
        progress("the data of \(server.name) is kept in \(try server.setDataAside())")
      }
      try Files.removeTree(server.dataPath)
      try Files.removeTree(PostgresBackup(folder).optionsPath(of: server.name))
      try server.keep(password, allowsCopies: hasStandby)
      if let superuser { try Files.replace(server.superuserPath, with: superuser) }
      try Files.syncNames(in: folder.folder(of: server.name))
    }
    for (server, copy) in zip(servers, copies) {
      guard rename(copy, server.dataPath) == 0 else { throw CommandError.system("cannot move \(copy)", errno) }
      try Files.syncNames(in: server.dataPath + "/..")
    }
    return end
  }

  /// Writes the servers' other files, as a start does. A running supervisor takes them for granted.
  package func writeSettings() throws(CommandError) {
    guard let state = try ClusterState.load(folder), let postgres = topology.postgres,
      postgres.processNames.allSatisfy({ state.ports(of: $0) != nil })
    else { throw CommandError("the cluster runs with another PostgreSQL; run \(folder.command("down")), then up") }
    for process in ClusterPlan.postgres(postgres, timeZone: topology.timeZone, state, folder) {
      try process.write(folder, requiresTLS: topology.requiresTLS)
    }
    guard postgres.failsOver else { return }
    try FailoverGroup.load(folder.settingsPath(of: servers[0].name)).prepare(
      in: folder, requiresTLS: topology.requiresTLS)
  }
}
