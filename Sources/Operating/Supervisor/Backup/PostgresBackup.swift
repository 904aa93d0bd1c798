internal import Glibc
package import OS
package import ServiceKit
internal import Settings
package import Topology

/// PostgreSQL's backup, as commands and servers see it. ``PostgresArchiver`` does the work.
/// ```
/// pgbackrest.d/state.json   how far the backup is
/// pgbackrest.d/NAME.conf    pgBackRest's options; only the server that is being backed up has them
/// pgbackrest.d/relay.pem    with S3: the authority of the supervisor's ``TLSRelay``
/// pgbackrest.d/backed-up    exists once there is a backup
/// pgbackrest.d/flush        a command waits for the log to be archived
/// pgbackrest.d/log, locks   of pgBackRest
/// ```
package struct PostgresBackup: Sendable {
  /// A server ends a segment that has changes after this time. It bounds what a crash loses.
  private static let segmentSeconds = 20
  /// Each segment is written whole, however little it holds.
  static let segmentMiB = 2
  private static let silenceMsMax = 180_000
  private static let backupAgeMsMax = 86_400_000

  package struct State: Codable, Sendable {
    var format = 1
    /// Why the cluster's backup does not cover the PostgreSQL that it uses.
    var omission: String?
    var region = ""
    var repository: PostgresRepository?
    package var place: String?
    /// The archive has the log without a gap up to this segment, which it got at `archivedMs`.
    var segment = 0
    package var archivedMs: Int?
    package var backupMs: Int?
    var fullBackupMs = 0
    /// The archive had every commit before this time.
    var flushedMs = 0
    var checkedMs = 0
    var failure: String?
    /// In a row.
    var failures = 0
    /// Of a backup after the first. The log still covers its changes.
    var backupFailure: String?
  }

  let folder: DataFolder

  package init(_ folder: DataFolder) { self.folder = folder }

  var path: String { folder.postgresBackupPath }
  var statePath: String { "\(path)/state.json" }
  var markPath: String { "\(path)/backed-up" }
  var requestPath: String { "\(path)/flush" }
  var logPath: String { "\(path)/log" }
  var relayAuthorityPath: String { "\(path)/relay.pem" }
  var locksPath: String { "\(path)/locks" }
  func optionsPath(of server: String) -> String { "\(path)/\(server).conf" }

  /// Nil unless the last start had `backup: true` and a PostgreSQL.
  package var state: State? { Files.text(statePath).flatMap { try? JSONCoding.decode(State.self, from: $0.utf8) } }

  package var isOn: Bool { state.map { $0.omission == nil } ?? false }

  /// Why the backup is not meant to cover PostgreSQL. Nil if it is, or if the cluster uses none.
  package static func omission(in topology: Topology, _ folder: DataFolder) -> String? {
    omission(in: topology, archive: topology.archive(of: topology.regions[0].name, in: folder))
  }

  static func omission(in topology: Topology, archive: ArchiveSettings?) -> String? {
    guard topology.postgres?.isStandIn == false else {
      return topology.sink == nil ? nil : "it is not the cluster's own (back it up yourself)"
    }
    return topology.backsUp && archive != nil ? nil : "the topology lacks 'backup: true'"
  }

  /// Throws if the topology promises a backup of PostgreSQL that this machine cannot make. It changes nothing.
  package static func require(for topology: Topology, _ folder: DataFolder) throws(CommandError) {
    guard topology.backsUp, topology.postgres?.isStandIn == false, !folder.isTrial,
      let archive = topology.archive(of: topology.regions[0].name, in: folder)
    else { return }
    do throws(CommandError) {
      try PgBackRest.requireAccess(to: archive)
      try requireFit(for: PostgresServer.all(of: topology, in: folder), archive)
    } catch {
      throw CommandError("'backup: true' cannot cover PostgreSQL: \(error.message). Nothing was changed")
    }
  }

  private static func requireFit(for servers: [PostgresServer], _ settings: ArchiveSettings) throws(CommandError) {
    let release = try PgBackRestRelease.installed()
    if let version = servers.compactMap(\.version).max() { return try release.require(forPostgres: version) }
    // A start reports a missing PostgreSQL by itself.
    guard let newest = try? PostgresPrograms.find().majorVersion() else { return }
    do throws(CommandError) { try release.require(forPostgres: newest) } catch {
      // A restore brings back the version of the backup, which may be older.
      let archive = PostgresArchive(settings)
      guard let name = try? archive.names().last, let repository = try? archive.read(name) else { throw error }
      try release.require(forPostgres: repository.version)
    }
  }

  /// A server drops its log while it has no options, or another cluster owns the archive. The archiver notices the gap.
  func settings(of server: String) -> [String] {
    // A subscription would take changes away from the real server.
    if folder.isTrial { return ["unix_socket_directories=", "max_logical_replication_workers=0"] }
    guard let state, state.omission == nil else { return ["unix_socket_directories="] }
    let options = ShellWord.quoted(optionsPath(of: server))
    let command =
      "test -e \(ShellWord.quoted(folder.archiveRefusalPath(of: state.region))) || test ! -e \(options) || "
      + "env -i PATH=\"$PATH\" \(PgBackRest.program) --config=\(options) --stanza=\(PgBackRest.stanza) archive-push"
    return [
      "unix_socket_directories=\(PostgresPrimary.socketFolder)", "archive_mode=on",
      "archive_timeout=\(Self.segmentSeconds)", "archive_command=\(command.replacing("%", with: "%%")) %p",
    ]
  }

  /// Lines for `pg_hba.conf`. The folder of the socket keeps other users out.
  var accessRules: [String] { isOn ? ["local all postgres trust"] : [] }

  /// Users would write into the empty database, and then have to choose between it and the backup.
  func checkEmptyStart() throws(CommandError) {
    guard Files.exists(markPath) else { return }
    throw CommandError(
      "PostgreSQL's data is gone, but it has a backup. Mount its disk, or run: \(folder.command("restore")). "
        + "To begin an empty database instead, remove \(markPath)")
  }

  /// Returns when the archive has every commit so far.
  package func flush(patienceSeconds: Int) throws(CommandError) {
    guard isOn else { return }
    let beganMs = EpochTime.nowMs
    let failuresMax = (state?.failures ?? 0) + 2
    let deadline = ContinuousClock.now + .seconds(patienceSeconds)
    while case let state = state ?? State(), state.flushedMs <= beganMs {
      var cause = state.failures > failuresMax ? state.failure : try obstacle()
      if .now > deadline { cause = state.failure ?? "it took over \(patienceSeconds) s" }
      if let cause { throw CommandError("PostgreSQL's last commits are not archived: \(cause)") }
      close(open(requestPath, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600))
      Pause.milliseconds(100)
    }
  }

  private func obstacle() throws(CommandError) -> String? {
    let cluster = try ClusterDescription.ofRunning(folder)
    guard cluster.supervisor.isAlive else { return "the supervisor does not run" }
    let mayWrite = cluster.processes.contains {
      $0.role.isPostgresServer && $0.state(in: folder) == .up && !PostgresServer(folder, $0.name).isStandby
    }
    return mayWrite ? nil : "its primary does not run"
  }

  package var findings: [HealthFinding] {
    guard let state else { return [] }
    let check = "postgres-backup"
    if let omission = state.omission { return [.warning(check, "PostgreSQL is not backed up: \(omission)")] }
    let isLate = state.repository.map { $0.earliestMs == nil && EpochTime.nowMs - $0.name.madeMs > Self.silenceMsMax }
    return [
      .problem(check, problem(in: state).map { "PostgreSQL's backup fails: \($0)" }),
      .warning(check, isLate == true ? "PostgreSQL's new commits have no backup until its full backup ends" : nil),
    ]
  }

  private func problem(in state: State) -> String? {
    if state.failures > 1 { return state.failure }
    if EpochTime.nowMs - state.checkedMs > Self.silenceMsMax {
      return "the supervisor has not checked it since \(EpochTime.text(ms: state.checkedMs))"
    }
    return EpochTime.nowMs - (state.backupMs ?? 0) > Self.backupAgeMsMax ? state.backupFailure : nil
  }
}
