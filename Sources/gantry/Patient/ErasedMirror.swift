internal import DocumentKit
internal import OS
internal import PostgreSQL
internal import Records
internal import Settings
internal import Sink
internal import Topology

/// The part of an erasure for one mirror of the department's table.
struct ErasedMirror {
  private let department: LocalDepartment
  private let sink: DescribedProcess
  private let target: PostgresTarget
  /// The cluster's own servers, if the mirror is on them.
  private var servers: [(process: DescribedProcess, target: PostgresTarget)] = []
  private let waitSeconds: Int

  static func all(of department: LocalDepartment, waitSeconds: Int, needsSink: Bool) throws -> [ErasedMirror] {
    try department.processes("sink").compactMap { sink in
      let settings = try SinkSettings.load(path: department.folder.settingsPath(of: sink.name))
      guard settings.table == department.table.name else { return nil }
      if needsSink { try department.requireRunning(sink) }
      return try ErasedMirror(department, sink, url: settings.postgres, waitSeconds: waitSeconds)
    }
  }

  private init(_ department: LocalDepartment, _ sink: DescribedProcess, url: String, waitSeconds: Int) throws {
    self.sink = sink
    self.department = department
    self.waitSeconds = waitSeconds
    target = try PostgresTarget(url).named("gantry-erase")
    for server in department.cluster.processes where server.role.isPostgresServer && url.contains(server.address) {
      try department.requireRunning(server)
      let own = url.replacing(#/@[^/]*/#, with: "@\(server.address)", maxReplacements: 1)
      servers.append((server, try PostgresTarget(own + "&target_session_attrs=any")))
    }
  }

  func count(_ patient: String, _ survey: ErasureSurvey) async throws -> ErasureOutcome {
    let rows = rows(of: patient, survey)
    let found = try await run { try rows.count(on: $0) }
    var outcome = ErasureOutcome()
    outcome.count(found.items, "items with their rows", in: "mirror")
    if found.bills > 0 || found.statuses > 0 {
      outcome.keep(
        "rows of billing_ledger (\(found.bills)) and billing_ledger_audit (\(found.statuses)), with the patient's id but no name",
        in: "ledger", until: "you delete them")
    }
    let log = "deleted rows in PostgreSQL's write-ahead log"
    if servers.isEmpty { outcome.keep("\(log), standbys and backups", in: "postgres", until: "your server drops them") }
    outcome.keep(
      log, in: "postgres", until: "later writes have overwritten it",
      names: servers.flatMap { ["\($0.process.dataDir)/pg_wal", "\($0.process.dataDir)/pgdata/pg_wal"] }.filter(
        Files.exists))
    return outcome
  }

  func keepLedger(_ patient: String, _ survey: ErasureSurvey) async throws {
    let rows = rows(of: patient, survey)
    try await waitForSink(toDelete: rows)
    try await run { try rows.keepLedger(on: $0) }
  }

  func purge(_ patient: String, _ survey: ErasureSurvey) async throws -> ErasureOutcome {
    let rows = rows(of: patient, survey)
    try await waitForSink(toDelete: rows)
    try await run { try rows.purge(on: $0) }
    Terminal.note("writing the mirror's tables anew")
    let vacuum = try await run { [waitSeconds] in try MirrorVacuum(on: $0, waitSeconds: waitSeconds).run() }
    let deadline = ContinuousClock.now + .seconds(waitSeconds)
    for server in servers {
      while try await !server.target.read({ try MirrorVacuum.hasReplayed(vacuum.position, on: $0) }) {
        guard .now < deadline else { throw CommandError("the standby \(server.process.name) has not caught up") }
        try await TaskTimer.sleep(for: .milliseconds(100))
      }
    }
    var outcome = try await count(patient, survey)
    outcome.keep(
      "deleted values in PostgreSQL's files", in: "postgres", until: "their owner runs ANALYZE and VACUUM FULL",
      names: vacuum.skipped)
    return outcome
  }

  private func rows(of patient: String, _ survey: ErasureSurvey) -> MirrorErasure {
    var rows = MirrorErasure(of: patient, in: department.table.name)
    rows.charts = survey.charts.sorted()
    rows.studies = survey.studyIDs.sorted()
    rows.partitions = survey.partitions
    rows.items = survey.messageKeys.map { "\($0.partition) \($0.sort)" }
    return rows
  }

  /// A mirror that has none of the items needs no sink.
  private func waitForSink(toDelete rows: MirrorErasure) async throws {
    if sink.state(in: department.folder) == .down, try await run({ try rows.count(on: $0).items }) == 0 { return }
    try department.requireRunning(sink)
    if try await MirrorWait.run(target, table: department.table.name, timeoutMs: waitSeconds * 1_000) { return }
    throw CommandError("the mirror has not caught up in \(waitSeconds) s; see: \(department.folder.command("status"))")
  }

  private func run<Value: Sendable>(_ job: @escaping @Sendable (Connection) throws -> Value) async throws -> Value {
    let session = Session(target)
    defer { session.end() }
    return try await session.run(job)
  }
}
