internal import Environment
internal import Glibc
internal import OS
internal import ObjectStores
internal import ServiceKit
internal import Settings
internal import Topology

/// The supervisor's thread that backs PostgreSQL up. The primary pushes its log itself. Each round checks that the log has
/// arrived, and begins a new repository if the present one cannot lead to the primary's state any more.
struct PostgresArchiver: Sendable {
  private static let roundSeconds = 10
  private static let delaySecondsMax = 60
  /// A restore replays the log since the last backup.
  private static let backupIntervalMs = 6 * 3_600_000
  private static let fullBackupIntervalMs = 7 * 86_400_000

  private struct RunningBackup {
    let pid: Int32
    let isFull: Bool
    let tool: PgBackRest
  }

  private let topology: Topology
  private let backup: PostgresBackup
  private let servers: [PostgresServer]
  private let log: SupervisorLog
  private var archive: PostgresArchive
  private var state: PostgresBackup.State
  private var running: RunningBackup?
  private var wokenCheckpointerPID: Int?
  private var nextRound = ContinuousClock.now
  private var nextBackup = ContinuousClock.now

  /// Comes before any server is made or started. Nil if there is nothing to do.
  init?(_ folder: DataFolder, _ topology: Topology) throws(CommandError) {
    let backup = PostgresBackup(folder)
    let region = topology.regions[0].name
    guard topology.backsUp, !folder.isTrial, topology.postgres != nil || topology.sink != nil,
      let settings = topology.archive(of: region, in: folder)
    else {
      if backup.state != nil { try Files.removeTree(backup.path) }
      return nil
    }
    self.topology = topology
    self.backup = backup
    servers = PostgresServer.all(of: topology, in: folder)
    log = SupervisorLog(folder: folder)
    archive = PostgresArchive(settings)
    state = backup.state ?? PostgresBackup.State()
    state.region = region
    state.omission = PostgresBackup.omission(in: topology, archive: settings)
    state.failures = 0
    state.flushedMs = 0
    if !servers.isEmpty, !servers.contains(where: \.hasData) { try backup.checkEmptyStart() }
    try Files.makeFolder(backup.path)
    try save()
    guard state.omission == nil else { return nil }
    try PostgresServer.makeOwnedFolder(backup.locksPath)
    // The folder may be a copy, and must not write to the archive of its original.
    for server in servers where Files.exists(backup.optionsPath(of: server.name)) {
      try Files.removeTree(backup.optionsPath(of: server.name))
      if let repository = state.repository { try? connect(server, to: repository) }
    }
  }

  mutating func run(while isWanted: () -> Bool) {
    while isWanted() {
      let isFlush = unlink(backup.requestPath) == 0
      var status: Int32 = 0
      let ended = running.flatMap { waitpid($0.pid, &status, WNOHANG) == $0.pid ? $0 : nil }
      if ended != nil || isFlush && !isMakingFirstBackup || nextRound <= .now {
        nextRound = .now + .seconds(Self.roundSeconds)
        do {
          if let ended { try finish(ended, status: status) }
          try round(isFlush: isFlush)
        } catch {
          note(failure: "\(error)")
        }
        if isWanted() { try? save() }
      }
      Pause.milliseconds(200)
    }
  }

  private var isMakingFirstBackup: Bool { running != nil && state.repository?.earliestMs == nil }

  private mutating func save() throws(CommandError) {
    state.checkedMs = EpochTime.nowMs
    try Files.replace(backup.statePath, with: JSONCoding.encode(state))
  }

  private mutating func note(failure: String?) {
    if failure != state.failure { log.write("PostgreSQL's backup \(failure.map { "fails: \($0)" } ?? "works again")") }
    state.failure = failure
    state.failures = failure == nil ? 0 : state.failures + 1
    if failure != nil { nextRound = .now + .seconds(min(state.failures, Self.roundSeconds)) }
  }

  private mutating func round(isFlush: Bool) throws {
    let beganMs = EpochTime.nowMs
    guard let primary = try primary(endsSegment: isFlush) else {
      nextRound = .now + .seconds(1)
      return
    }
    // A checkpointer that fell asleep during the server's start ignores `archive_timeout` until the next checkpoint.
    if primary.checkpointerPID != wokenCheckpointerPID {
      try primary.wake()
      wokenCheckpointerPID = primary.checkpointerPID
    }
    // The cluster may have been encrypted since. A flush must not rely on keys that are only in memory.
    if let settings = topology.archive(of: state.region, in: backup.folder), isFlush || settings != archive.settings {
      archive = PostgresArchive(settings)
    }
    try ArchiveOwnership(archive.settings)?.require()
    guard let repository = state.repository, try continues(repository, with: primary, readsRecord: isFlush) else {
      if isFlush || state.repository?.earliestMs != nil || nextBackup <= .now { try begin(primary) }
      return
    }
    // The access key may have been replaced.
    try connect(primary.server, to: repository)
    guard !isMakingFirstBackup else { return }
    guard try followLog(of: primary, in: repository, waits: isFlush) else { return try begin(primary) }
    if isFlush, state.segment + 1 >= primary.segment { state.flushedMs = beganMs }
    note(failure: nil)
    if running == nil, nextBackup <= .now, beganMs - (state.backupMs ?? 0) > Self.backupIntervalMs {
      try start(tool(repository, primary.server), isFull: beganMs - state.fullBackupMs > Self.fullBackupIntervalMs)
    }
  }

  /// Nil while no server takes writes. The status reports that by itself.
  private func primary(endsSegment: Bool) throws -> PostgresPrimary? {
    let answers = servers.filter { $0.isRunning && !$0.isStandby && $0.announced?.state.hasPrefix("ready") == true }
      .map { server in Result { try PostgresPrimary(server, endsSegment: endsSegment) } }
    let primaries = answers.compactMap { try? $0.get() }
    guard primaries.count < 2 else { throw CommandError("two servers take writes (stop one)") }
    return try primaries.first ?? answers.first?.get()
  }

  private func continues(
    _ repository: PostgresRepository, with primary: PostgresPrimary, readsRecord: Bool
  ) throws -> Bool {
    let name = repository.name
    guard name.database == primary.database, repository.timeline == primary.timeline,
      name.isEncrypted == (archive.settings.encryption != nil),
      Files.exists(backup.optionsPath(of: primary.server.name)), try archive.holds(name)
    else { return false }
    // The server cannot write to a copy that root has made.
    if case .folder(let path) = archive.place(of: name).place, let owner = PostgresOwner.current,
      Files.status(path)?.st_uid != owner.user
    {
      return false
    }
    guard repository.earliestMs != nil else { return running != nil }
    guard state.segment < primary.segment, try archive.names().last == name else { return false }
    do {
      return try !readsRecord || archive.read(name) == repository
    } catch let error as ObjectStoreError where error.kind == .damaged {
      return false
    }
  }

  /// Notes how far the archive has the log. Returns false if it has a gap that will stay.
  private mutating func followLog(
    of primary: PostgresPrimary, in repository: PostgresRepository, waits: Bool
  ) throws -> Bool {
    func delay(_ segment: Int) -> Int? { primary.delay(of: repository.file(ofSegment: segment)) }
    // After a failure, the server would wait a minute.
    if primary.isFailing { try primary.wake() }
    let deadline = ContinuousClock.now + .seconds(waits || primary.isFailing ? 3 : 0)
    while delay(primary.segment - 1) != nil, .now < deadline { Pause.milliseconds(20) }
    // Before the listing, which then has all that no longer waits.
    let firstWaiting = (state.segment + 1..<primary.segment).first { delay($0) != nil } ?? primary.segment
    let stored = try archive.segments(of: repository, from: state.segment)
    guard (state.segment..<firstWaiting).allSatisfy({ stored[$0] != nil }) else { return false }
    let isStuck = state.segment == firstWaiting - 1
    state.segment = firstWaiting - 1
    state.archivedMs = stored[state.segment]
    if let seconds = delay(firstWaiting), primary.isFailing && isStuck || seconds > Self.delaySecondsMax {
      throw CommandError("its log waits to be archived (see \(backup.folder.command("logs \(primary.server.name)")))")
    }
    return true
  }

  private mutating func begin(_ primary: PostgresPrimary) throws {
    let names = try archive.names()
    if let newest = names.last, newest.database != primary.database || archive.isAhead(newest, of: primary.server) {
      try disconnect()
      let content = newest.database == primary.database ? "a newer state of the database" : "another database"
      throw CommandError(
        "the archive holds the backup of \(content) (to bring that back: \(backup.folder.command("restore")); to "
          + "give it up, move postgres and cluster/postgres out of \(archive.settings))")
    }
    let name = PostgresRepository.Name(
      madeMs: max(EpochTime.nowMs, (names.last?.madeMs ?? 0) + 1), database: primary.database,
      isEncrypted: archive.settings.encryption != nil)
    let repository = PostgresRepository(
      name: name, version: primary.version, timeline: primary.timeline, segmentBytes: primary.segmentBytes,
      passphrase: name.isEncrypted ? ServerPassword.random() : nil)
    let tool = try tool(repository, primary.server)
    cancelBackup()
    try create(name, with: tool)
    try disconnect()
    if let former = state.repository, former.earliestMs == nil, !names.contains(former.name) {
      try? archive.remove(former.name)
    }
    state.repository = repository
    state.place = archive.place(of: name).description
    state.backupMs = nil
    state.archivedMs = nil
    try save()
    try connect(primary.server, to: repository)
    try start(tool, isFull: true)
  }

  private func create(_ name: PostgresRepository.Name, with tool: PgBackRest) throws {
    do {
      if case .folder(let path) = archive.place(of: name).place {
        try PostgresServer.makeOwnedFolder(path)
        for parent in ["/..", "/../.."] { try Files.syncNames(in: path + parent) }
      }
      try tool.run("stanza-create")
    } catch {
      try? archive.remove(name)
      throw error
    }
  }

  private func tool(_ repository: PostgresRepository, _ server: PostgresServer) throws -> PgBackRest {
    var tool = try PgBackRest(repository, in: archive)
    tool.directory = "\(server.dataPath)/\(PostgresPrimary.socketFolder)"
    tool.options["lock-path"] = backup.locksPath
    tool.options["pg1-path"] = server.dataPath
    tool.options["pg1-port"] = server.port.map { "\($0)" }
    tool.options["pg1-user"] = "postgres"
    tool.options["pg1-socket-path"] = PostgresPrimary.socketHost
    return tool
  }

  /// From now on the server pushes its log there.
  private func connect(_ server: PostgresServer, to repository: PostgresRepository) throws {
    let path = backup.optionsPath(of: server.name)
    var tool = try tool(repository, server)
    try tool.verifyRelay(withFile: backup.relayAuthorityPath)
    let text = tool.configuration
    if Files.text(path) != text { try Files.replace(path, with: text) }
  }

  private func disconnect() throws {
    for server in servers { try Files.removeTree(backup.optionsPath(of: server.name)) }
  }

  private mutating func start(_ tool: PgBackRest, isFull: Bool) throws {
    try Files.removeTree(backup.logPath)
    let pid = try tool.command(["backup", "--type=\(isFull ? "full" : "incr")"]).start(output: .file(backup.logPath))
    running = RunningBackup(pid: pid, isFull: isFull, tool: tool)
  }

  private mutating func cancelBackup() {
    guard let pid = running?.pid else { return }
    kill(-pid, SIGKILL)
    _ = Termination.wait(for: pid)
    running = nil
  }

  private mutating func finish(_ ended: RunningBackup, status: Int32) throws {
    let isFirst = isMakingFirstBackup
    running = nil
    do {
      try OwnerCommand.check(status, of: PgBackRest.program, output: Files.text(backup.logPath) ?? "")
      if isFirst { try publish(ended.tool) }
    } catch {
      nextBackup = .now + .seconds(isFirst ? min(5 * state.failures, 300) : 600)
      if !isFirst { state.backupFailure = "\(error)" }
      throw error
    }
    state.backupFailure = nil
    state.backupMs = EpochTime.nowMs
    if ended.isFull { state.fullBackupMs = EpochTime.nowMs }
    log.write("PostgreSQL has a new \(ended.isFull ? "full" : "incremental") backup")
    do {
      try ArchiveOwnership(archive.settings)?.require()
      if !isFirst { try ended.tool.run("expire") }
      try archive.expire()
    } catch {
      log.write("PostgreSQL's old backups stay: \(error)")
    }
  }

  private mutating func publish(_ tool: PgBackRest) throws {
    var repository = tool.repository
    repository.earliestMs = EpochTime.nowMs
    state.segment = try tool.backups()[0].segments.upperBound
    try archive.publish(repository)
    state.repository = repository
    try Files.replace(backup.markPath, with: "")
  }
}
