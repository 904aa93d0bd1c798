internal import Glibc
package import OS
internal import ServiceKit
internal import Settings
package import Topology

/// A PostgreSQL server of a cluster's own: made once in the cluster's folder, reachable on loopback only, by one role
/// with a password that is in a file of the cluster's owner.
/// ```
/// NAME/data       PostgreSQL's own
/// NAME/pgpass     the role's password, as libpq reads it; written last, so that it says that all is there
/// NAME/hba.conf   who may connect: that role, with its password; with a backup also the superuser, by a private socket
/// NAME/tls        exists while it takes only TLS
/// NAME/timezone   the site's time zone, if the topology names one
/// NAME/partner    the other server, where one follows the other: its name and port
/// NAME/data.lock  held while a server with a partner starts, or while its data is replaced
/// NAME/data.former  its data as it was when it gave way to a promoted partner; later copies end in .2, .3, …
/// ```
package struct PostgresServer: Sendable {
  static let role = PostgresLogin.role
  static let vacateTimeoutMs = 5_000

  let folder: DataFolder
  package let name: String
  let dataPath: String

  package init(_ folder: DataFolder, _ name: String, isUnderPatroni: Bool = false) {
    self.folder = folder
    self.name = name
    dataPath = folder.dataPath(of: name) + (isUnderPatroni ? "/pgdata" : "")
  }

  static func all(of topology: Topology, in folder: DataFolder) -> [PostgresServer] {
    guard let postgres = topology.postgres else { return [] }
    return postgres.servers.map { PostgresServer(folder, $0, isUnderPatroni: postgres.failsOver) }
  }

  var passwordPath: String { PostgresLogin(folder, name).passwordPath }
  private var accessPath: String { "\(folder.folder(of: name))/hba.conf" }
  private var timeZonePath: String { "\(folder.folder(of: name))/timezone" }

  /// The version that its data is of; nil where there is none.
  var version: Int? {
    Files.text("\(dataPath)/PG_VERSION").flatMap { Int($0.prefix { $0 != "\n" }) }
  }

  /// With either setting of `failover`.
  var hasData: Bool {
    ["", "/pgdata"].contains { Files.exists("\(folder.dataPath(of: name))\($0)/global/pg_control") }
  }

  /// The system identifier of its data.
  var database: UInt64? {
    guard let bytes = try? Files.read("\(dataPath)/global/pg_control", bytesMax: 8), bytes.count == 8 else {
      return nil
    }
    return bytes.withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) }
  }

  /// Whether an earlier start has made its data to the end. A copy that was broken off has a label but is no standby.
  var isMade: Bool {
    Files.exists(passwordPath) && version != nil && (isStandby || !Files.exists("\(dataPath)/backup_label"))
  }

  /// The programs that its data needs.
  func programs() throws(CommandError) -> PostgresPrograms {
    let programs = try PostgresPrograms.find(version: isMade ? version : nil)
    try PostgresOwner.check()
    return programs
  }

  /// For clients. The password stays in its file.
  package func url(port: Int) -> String { PostgresLogin(folder, name).url(ports: [port], isSecure: requiresTLS) }

  /// The server's log quotes no item. Errors, their details and the statements behind them do, so that they go to the
  /// client only: the sink's log has what they say without values. What the server says of itself (level LOG) stays.
  ///
  /// Given with each start, this holds for data of earlier releases too, and whatever its settings say.
  private var discreetLog: [String] {
    let settings = [
      "log_min_messages=log", "log_error_verbosity=terse", "log_min_error_statement=panic", "log_statement=none",
      "log_min_duration_statement=-1",
    ]
    // Unknown to servers before 13, which have no such logging.
    let newer = ["log_min_duration_sample=-1", "log_parameter_max_length=0", "log_parameter_max_length_on_error=0"]
    return settings + (version ?? 0 >= 13 ? newer : [])
  }

  var settings: [String] {
    PostgresBackup(folder).settings(of: name) + ["max_wal_size=512MB", "jit=off"] + discreetLog + tlsSettings
      + (Files.text(timeZonePath).map { ["timezone=\($0)"] } ?? [])
  }

  /// Notes it before the server starts. `CURRENT_DATE` and `DATE_TRUNC` follow it. Our own sessions choose UTC.
  func setTimeZone(_ name: String?) throws(CommandError) {
    guard name != Files.text(timeZonePath) else { return }
    if let name { try Files.replace(timeZonePath, with: name) } else { try Files.removeTree(timeZonePath) }
  }

  func command(port: Int) throws(CommandError) -> Program {
    try programs().command(
      "postgres",
      ["-D", dataPath, "-h", "127.0.0.1", "-p", "\(port)", "-c", "hba_file=\(accessPath)"]
        + settings.flatMap { ["-c", $0] })
  }

  /// Whether it takes connections, be it for reading only.
  package func isReady(_ identity: ProcessIdentity?) -> Bool {
    guard let identity, let (pid, state) = announced else { return false }
    return pid == identity.pid && (state.hasPrefix("ready") || state.hasPrefix("standby"))
  }

  private var pidPath: String { "\(dataPath)/postmaster.pid" }

  /// What PostgreSQL writes into its own file: its process, its data folder, and in the eighth line how far it is.
  private var pidLines: [Substring] {
    Files.text(pidPath)?.split(separator: "\n", omittingEmptySubsequences: false) ?? []
  }

  var port: Int? { pidLines.dropFirst(3).first.flatMap { Int($0) } }

  var announced: (pid: Int32, state: Substring)? {
    let lines: [Substring] = pidLines
    guard lines.count > 7, let pid = Int32(lines[0]) else { return nil }
    return (pid, lines[7])
  }

  /// A killed server leaves its file behind, so the process is checked too.
  var isRunning: Bool {
    guard let pid: Int32 = announced?.pid else { return false }
    return Files.text("/proc/\(pid)/cmdline")?.contains(dataPath) == true
  }

  /// Waits, within a bound, until no process of an earlier server works in the data. Then it removes that server's locks.
  ///
  /// PostgreSQL refuses to start if a lock file names a living process. In a copy of the data that is the original server.
  /// After a reboot or in a new container, the number can belong to any process or thread.
  package func vacate() throws(CommandError) {
    let deadline = ContinuousClock.now + .milliseconds(Self.vacateTimeoutMs)
    while isOccupied || isRunning {
      guard ContinuousClock.now < deadline else { return }
      Pause.milliseconds(5)
    }
    let sockets = "\(dataPath)/\(PostgresPrimary.socketFolder)"
    for name in Files.names(in: sockets) where name.hasSuffix(".lock") { try Files.removeTree("\(sockets)/\(name)") }
    try Files.removeTree(pidPath)
  }

  private var isOccupied: Bool {
    // PostgreSQL takes a killed server for alive until its parent has collected it.
    if let pid = announced?.pid, Files.text("/proc/\(pid)/stat")?.contains(") Z ") == true { return true }
    if hasAttachedProcesses { return true }
    return Files.names(in: "/proc").contains { entry in
      Int32(entry) != nil && (try? Files.resolved("/proc/\(entry)/cwd")) == dataPath
    }
  }

  /// Whether the server's shared memory is in use. In a container, root may not see the folders of other users' processes.
  private var hasAttachedProcesses: Bool {
    let lines = pidLines
    guard lines.count > 6, lines[1] == dataPath, let id = lines[6].split(separator: " ").last else { return false }
    return (Files.text("/proc/sysvipc/shm") ?? "").split(separator: "\n").contains { row in
      // Key, id, rights, size, creator, last user, number of users.
      let columns = row.split(separator: " ")
      return columns.count > 6 && columns[1] == id && columns[4] == lines[0] && columns[6] != "0"
    }
  }

  // MARK: The first start

  /// Makes the server's files, unless an earlier start did.
  func prepare() throws(CommandError) {
    guard !Files.exists("\(dataPath)/pgdata") else { throw otherKind }
    let access = databases(allowsCopies: partner != nil).map {
      "\(requiresTLS ? "hostssl" : "host") \($0) \(Self.role) 127.0.0.1/32 scram-sha-256\n"
    }
    try Files.replace(accessPath, with: (access + PostgresBackup(folder).accessRules.map { $0 + "\n" }).joined())
    try vacate()
    guard !isMade else { return try admitStandby() }
    // Only a server that has run writes this file. Its data may hold the user's own tables.
    guard Files.exists(passwordPath) || !Files.exists("\(dataPath)/postmaster.opts") else {
      throw CommandError("\(passwordPath) is gone. Put it back, or move \(dataPath) away to begin an empty database")
    }
    if let partner, PostgresServer(folder, partner.name).isMade { return try follow(partner) }
    try create()
  }

  /// Makes an empty database with its role.
  func create() throws(CommandError) {
    let programs = try programs()
    let backup = PostgresBackup(folder)
    try backup.checkEmptyStart()
    try makeDataFolder()
    let segments = backup.isOn ? ["--wal-segsize=\(PostgresBackup.segmentMiB)"] : []
    try run(
      programs.command(
        "initdb", ["-D", dataPath, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C.UTF-8", "-N"] + segments),
      input: "/dev/null")
    let password = ServerPassword.random()
    try makeRole(password, programs)
    // The whole disk at once is quicker than a thousand files one by one, as initdb would.
    try run(Program(executable: "/usr/bin/sync", arguments: ["-f", dataPath]), input: "/dev/null")
    try keep(password, allowsCopies: partner != nil)
  }

  func keep(_ password: String, allowsCopies: Bool) throws(CommandError) {
    try Files.replace(
      passwordPath,
      with: databases(allowsCopies: allowsCopies).map { "127.0.0.1:*:\($0):\(Self.role):\(password)\n" }.joined())
  }

  /// A server that was made without a partner lacks the rights that a standby needs, and their line in `pgpass`.
  private func admitStandby() throws(CommandError) {
    guard partner != nil, let text: String = Files.text(passwordPath), !text.contains(":replication:"),
      let password: Substring = text.split(separator: "\n").first?.split(separator: ":").last
    else { return }
    try execute(Self.standbyRights, in: Self.role, try programs())
    try keep(String(password), allowsCopies: true)
  }

  /// What the role may connect to; to copy the whole server counts as a database.
  private func databases(allowsCopies: Bool) -> [String] { [Self.role] + (allowsCopies ? ["replication"] : []) }

  /// In the place of what a start left that did not come to its end.
  func makeDataFolder() throws(CommandError) {
    try Files.removeTree(dataPath)
    try Self.makeOwnedFolder(dataPath)
  }

  static func makeOwnedFolder(_ path: String) throws(CommandError) {
    try Files.makeFolder(path)
    try giveToOwner(path)
  }

  static func writeOwnedFile(_ path: String, _ text: String) throws(CommandError) {
    try Files.replace(path, with: text)
    try giveToOwner(path)
  }

  private static func giveToOwner(_ path: String) throws(CommandError) {
    if let owner = PostgresOwner.current, chown(path, owner.user, owner.group) != 0 {
      throw .system("cannot give \(path) to \(PostgresOwner.name)", errno)
    }
  }

  /// In the server's single-user mode, where each line is a statement: nobody else can come first.
  private func makeRole(_ password: String, _ programs: PostgresPrograms) throws(CommandError) {
    try execute(
      "CREATE ROLE \(Self.role) LOGIN PASSWORD '\(password)'\n"
        + "CREATE DATABASE \(Self.role) OWNER \(Self.role)\n", in: "postgres", programs)
    if partner != nil { try execute(Self.standbyRights, in: Self.role, programs) }
  }

  /// The role may copy the server, and whoever tries a failover can promote the standby by SQL.
  static let standbyRights = "ALTER ROLE \(role) REPLICATION\nGRANT EXECUTE ON FUNCTION pg_promote TO \(role)\n"

  func execute(
    _ statements: String, in database: String, _ programs: PostgresPrograms
  ) throws(CommandError) {
    let script = "\(folder.folder(of: name))/setup.sql"
    try Files.replace(script, with: statements)
    defer { _ = try? Files.removeTree(script) }
    try run(programs.command("postgres", ["--single", "-D", dataPath, database]), input: script)
  }

  func run(_ command: Program, input: String = "/dev/null") throws(CommandError) {
    let logPath = folder.logPath(of: name)
    let status: Int32 = try Self.exitStatus(of: command, input: input, output: logPath)
    guard status != 0 else { return }
    let lines = ChildLog.lastLines(logPath, count: 5).map { "\n  " + $0 }.joined()
    throw CommandError("PostgreSQL could not be created in \(dataPath): \(Termination.describe(status))\(lines)")
  }

  static func exitStatus(of command: Program, input: String, output: String) throws(CommandError) -> Int32 {
    let identity: ProcessIdentity = try command.start(input: .file(input), output: .file(output))
    return Termination.wait(for: identity.pid)
  }
}
