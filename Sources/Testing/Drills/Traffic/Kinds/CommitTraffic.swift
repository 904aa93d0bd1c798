internal import Admin
internal import OS
internal import PostgreSQL

/// Numbered commits by direct SQL. The mirror cannot show a lost commit, because the sink would repeat it.
///
/// The writer keeps its connection as long as that works. So it stays with a primary that is cut off.
actor CommitTraffic: SideTraffic {
  static let name = "commits"
  static let expectations = [Expectation.Kind.lostCommits, .commitGapMsMax]
  static let roles = DrillTarget.failoverRoles
  static let needsOwnCluster = false
  /// A paused server never answers.
  private static let timeout = Duration.seconds(15)

  private let table = "gantry_drill_\(UInt32.random(in: 0 ... .max))"
  private let target: PostgresTarget
  /// The sink's connections override the server's own setting, which is the one to test.
  private let durability: String
  private let notes: @Sendable (String) -> Void
  private var session: Session
  private var tally: CommitTally
  private var (start, endMs) = (ContinuousClock.now, 0)

  init(_ site: TrafficSite) async throws {
    target = try PostgresTarget(site.mirror().postgres)
    (session, notes) = (Session(target), site.notes)
    durability = "SET synchronous_commit TO \(site.drill.load.commitsLocally ? "local" : "DEFAULT")"
    let strikes = site.drill.timeline.count { $0.fault.targets.contains { $0.1 == .names([DrillTarget.primary]) } }
    tally = CommitTally(failoversMin: max(1, strikes))
    try await query("CREATE TABLE \(table) (number bigint PRIMARY KEY)")
  }

  deinit { session.end() }

  private var nowMs: Int { Int(Clocks.seconds(.now - start) * 1_000) }

  func run() async {
    start = .now
    await TrafficSite.repeating(every: .milliseconds(20)) { await self.commit($0) }
    endMs = nowMs
  }

  func look() async -> TrafficFinding {
    do {
      let rows = try await TrafficSite.retrying { try await query("SELECT number FROM \(table)") }
      return tally.finding(stored: .success(Set(rows.compactMap { Int($0) })), endMs: endMs)
    } catch {
      return tally.finding(stored: .failure(DrillError("\(error)")), endMs: endMs)
    }
  }

  func remove() async {
    do { _ = try await TrafficSite.retrying { try await query("DROP TABLE IF EXISTS \(table)") } } catch {
      notes("the table \(table) is left in PostgreSQL: \(error)")
    }
  }

  private func commit(_ number: Int) async {
    do {
      let port = try await query("INSERT INTO \(table) VALUES (\(number)) RETURNING current_setting('port')")
      tally.acknowledge(number, by: port.joined(), atMs: nowMs)
    } catch {
      if !Task.isCancelled { tally.fail() }
      try? await TaskTimer.sleep(for: .milliseconds(250))
    }
  }

  /// Returns the first column. After a failure, a new connection looks for the primary.
  @discardableResult private func query(_ sql: String) async throws -> [String] {
    let job: @Sendable (Connection) throws -> [String] = { [durability] connection in
      try connection.script(durability)
      // Only a COMMIT of its own tells the outcome: rows can arrive before an implicit commit fails.
      let rows = try connection.transaction { try connection.query(sql) }
      return (0..<rows.count).compactMap { rows.text($0, 0) }
    }
    do {
      return try await OnCancel.abandon(after: Self.timeout) { [session] in try await session.run(job) }
    } catch {
      session.end()
      session = Session(target)
      throw error
    }
  }
}
