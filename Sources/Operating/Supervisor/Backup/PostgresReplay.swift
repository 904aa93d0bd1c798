internal import OS

/// Makes a data folder from a backup and the log after it. The server runs in single-user mode, so it opens no port and
/// archives nothing.
struct PostgresReplay: Sendable {
  struct End {
    var timeMs: Int
    /// False if the archive has later segments that could not be reached.
    var isComplete: Bool
  }

  /// In the restored data. It names the repository that was the newest at the restore.
  static let supersededFile = "gantry_superseded"

  private static let question =
    "SELECT concat(chr(64), pg_last_wal_replay_lsn() - '0/0', chr(64), "
    + "(extract(epoch FROM pg_last_xact_replay_timestamp()) * 1000)::bigint, chr(64))\n"

  private let tool: PgBackRest
  private let programs: PostgresPrograms
  private let base: PgBackRest.Backup
  private let lastSegment: Int
  private let timeMs: Int?
  private let newest: PostgresRepository.Name

  /// Only reads.
  init(_ archive: PostgresArchive, timeMs: Int?) throws {
    let names = try archive.names()
    let chosen = try names.last { try archive.read($0).earliestMs ?? 0 <= timeMs ?? .max }
    guard let chosen, let newest = names.last else { throw CommandError("its first backup is later than --time") }
    let repository = try archive.read(chosen)
    try PgBackRestRelease.installed().require(forPostgres: repository.version)
    let tool = try PgBackRest(repository, in: archive)
    let backups = try tool.backups()
    let base = backups.last { $0.endMs <= timeMs ?? .max } ?? backups[0]
    guard base.endMs - 1_000 <= timeMs ?? .max else { throw CommandError("its oldest backup is later than --time") }
    let log = try archive.segments(of: repository, from: base.segments.lowerBound)
    guard base.segments.allSatisfy({ log[$0] != nil }) else {
      throw CommandError("\(archive.place(of: chosen)) lacks the log of the backup \(base.label)")
    }
    self.tool = tool
    self.base = base
    self.timeMs = timeMs
    self.newest = newest
    lastSegment = log.keys.max() ?? 0
    programs = try PostgresPrograms.find(version: repository.version)
    try PostgresOwner.check()
  }

  /// - Parameters:
  ///   - work: an empty folder of the server's user. The data goes to `data` in it.
  ///   - statements: one a line. They run at the end.
  func run(in work: String, then statements: String) throws -> End {
    var tool = tool
    tool.options["pg1-path"] = "\(work)/data"
    tool.options["lock-path"] = work
    tool.options["spool-path"] = work
    try PostgresServer.makeOwnedFolder("\(work)/data")
    try tool.run("restore", "--set=\(base.label)", "--target-timeline=current")
    try Self.forgetFormerServer(in: "\(work)/data")
    try PostgresServer.writeOwnedFile("\(work)/data/\(Self.supersededFile)", "\(newest)")
    try Files.replace("\(work)/setup.sql", with: Self.question + statements)
    if let timeMs {
      do throws(CommandError) {
        _ = try replay(in: work, tool, ["recovery_target_time=\(EpochTime.text(ms: timeMs).dropLast())+00"])
        return End(timeMs: timeMs, isComplete: true)
      } catch {
        // No commit is later than that time, so the whole log is wanted.
        guard error.message.contains("recovery ended before configured recovery target") else { throw error }
      }
    }
    let numbers = try replay(in: work, tool, []).split(separator: "@").compactMap { Int($0) }
    guard let position = numbers.first else { throw CommandError("the server does not say how far it has come") }
    return End(
      timeMs: max(numbers.dropFirst().first ?? 0, base.endMs - 1_000),
      isComplete: position > lastSegment * tool.repository.segmentBytes)
  }

  private func replay(in work: String, _ tool: PgBackRest, _ target: [String]) throws(CommandError) -> String {
    // Status 1 means "no such file". PostgreSQL would take every other failure below 126 for the end of the log too.
    let fetch =
      PgBackRest.words(["archive-get", "%f", "%p"]).joined(separator: " ") + " || exit $(($? == 1 ? 1 : 255))"
    let settings = [
      "restore_command=\(fetch)", "recovery_target_timeline=current", "recovery_target_action=promote",
      "hot_standby=off", "archive_mode=off", "exit_on_error=on", "lc_messages=C", "log_error_verbosity=terse",
      "log_min_error_statement=panic", "log_statement=none",
      // The owner of the database may have changed these for it.
      "search_path=pg_catalog", "default_transaction_read_only=off",
    ]
    let server = ["\(programs.folder)/postgres", "--single", "-D", "\(work)/data"]
    let words = server + (settings + target).flatMap { ["-c", $0] } + [PostgresServer.role]
    return try OwnerCommand(words: words, variables: tool.variables).run(input: .file("\(work)/setup.sql"))
  }

  /// Its settings name the folder, the ports and the partners of the cluster that made the backup.
  private static func forgetFormerServer(in data: String) throws(CommandError) {
    if let beforePatroni = Files.text("\(data)/postgresql.base.conf") {
      try PostgresServer.writeOwnedFile("\(data)/postgresql.conf", beforePatroni)
    }
    for name in [
      "postgresql.base.conf", "postgresql.base.conf.backup", "postgresql.conf.backup", "patroni.dynamic.json",
    ] {
      try Files.removeTree("\(data)/\(name)")
    }
    let path = "\(data)/postgresql.auto.conf"
    let lines = (Files.text(path) ?? "").split(separator: "\n").filter { line in
      !["#", "restore_command", "recovery_target", "primary_"].contains { line.hasPrefix($0) }
    }
    try PostgresServer.writeOwnedFile(path, lines.map { "\($0)\n" }.joined())
  }
}
