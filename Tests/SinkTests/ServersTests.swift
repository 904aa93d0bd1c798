import Foundation
import Synchronization
import Testing

@testable import PostgreSQL
@testable import Sink

@Suite struct HostListTests {
  private func keywords(_ url: String, _ environment: [String: String] = [:]) throws -> [String: String] {
    let target = try PostgresTarget(url, environment: { environment[$0] }, fileExists: { _ in false })
    return Dictionary(target.keywords.map { ($0.name, $0.value) }) { $1 }
  }

  @Test("A server that takes writes is asked for, unless the user sets another value") func attributes() throws {
    let url = "postgresql://u@127.0.0.1:1,127.0.0.1:2/d"
    #expect(try keywords(url)["target_session_attrs"] == "read-write")
    #expect(try keywords(url + "?target_session_attrs=any")["target_session_attrs"] == "any")
    #expect(try keywords(url, ["PGTARGETSESSIONATTRS": "primary"])["target_session_attrs"] == nil)
  }

  @Test("Hosts are named each with its port") func description() throws {
    func text(_ url: String) throws -> String {
      try PostgresTarget(url, environment: { _ in nil }, fileExists: { _ in false }).description
    }
    #expect(try text("postgresql://u@127.0.0.1:1,127.0.0.2:2/d") == "postgresql://u@127.0.0.1:1,127.0.0.2:2/d")
    #expect(try text("host=127.0.0.1,127.0.0.2 port=5432 dbname=d") == "postgresql://127.0.0.1:5432,127.0.0.2:5432/d")
  }

  @Test("The password of a file is found for any of the hosts, also where another one is set for everybody")
  func password() throws {
    let file = FileManager.default.temporaryDirectory.appendingPathComponent("pgpass-\(UUID().uuidString)")
    try Data("127.0.0.2:2:d:u:right\n".utf8).write(to: file)
    defer { try? FileManager.default.removeItem(at: file) }
    let url = "postgresql://u@127.0.0.1:1,127.0.0.2:2/d?passfile=\(file.path)"
    #expect(try keywords(url, ["PGPASSWORD": "wrong"])["password"] == "right")
  }
}

@Suite(.needsPostgres) struct ServersTests {
  private func name(_ connection: Connection) throws -> String {
    try connection.query("SELECT current_database()").text(0, 0)!
  }

  @Test("A server that takes no writes any more is a lost connection; one that takes none is not taken")
  func readOnly() async throws {
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let session = Session(target)
    defer { session.end() }
    try await session.run { try $0.script("CREATE TABLE t (n int); SET default_transaction_read_only = on") }
    let refusal = await #expect(throws: PostgresError.self) {
      try await session.run { _ = try $0.query("INSERT INTO t VALUES (1)") }
    }
    #expect(refusal?.sqlState == "25006")
    #expect(refusal?.isConnectionLost == true)
    // The next job has another connection.
    try await session.run { _ = try $0.query("INSERT INTO t VALUES (2)") }
    try connection.script("ALTER DATABASE \(try name(connection)) SET default_transaction_read_only = on")
    let error = #expect(throws: PostgresError.self) { _ = try Connection(target) }
    #expect(error?.isConnectionLost == true && error?.isHopeless == false, "waiting may help")
    #expect(error?.description.contains("a standby has to be promoted") == true, "\(error!)")
    // Who only reads is served.
    #expect(try await target.read { try $0.query("SELECT n FROM t").integer(0, 0) } == 2)
  }

  @Test("What a server answers that goes down says nothing about a mapping's tables, so the sink does not end")
  func goingDown() throws {
    let bench = try TestBench()
    let connection = try Connection(bench.target)
    let victim = connection.processID
    connection.beforeSend = { sql in
      guard sql.hasPrefix("EXPLAIN") else { return }
      try? bench.connection.terminate(backend: victim)
    }
    let watch = SchemaWatch(connection: connection, mapping: bench.mapping, table: TestBench.table)
    let error = #expect(throws: PostgresError.self) { try watch.read() }
    #expect(error?.isPassing == true)
    // Nor does a table that somebody holds for long.
    let other = try Connection(bench.target)
    try other.script("SET lock_timeout = '10ms'")
    try bench.connection.transaction {
      try bench.connection.script("LOCK TABLE patient")
      let catalog = TargetCatalog(connection: other, mapping: bench.mapping)
      let refusal = #expect(throws: PostgresError.self) { try catalog.read() }
      #expect(refusal?.isPassing == true)
    }
  }

  @Test("Jobs share connections up to the bound; a lost one takes those with it that were opened before")
  func shared() async throws {
    let target = try TestServer.shared.database()
    let session = Session(target, connectionsMax: 3)
    defer { session.end() }
    func processes() async throws -> Set<Int> {
      try await withThrowingTaskGroup { group in
        for _ in 0..<12 {
          group.addTask {
            try await session.run { connection in
              _ = try connection.query("SELECT pg_sleep(0.05)")
              return connection.processID
            }
          }
        }
        return try await group.reduce(into: []) { $0.insert($1) }
      }
    }
    let before = try await processes()
    #expect(before.count == 3)
    await #expect(throws: PostgresError.self) {
      try await session.run { connection in
        _ = try connection.query("SELECT pg_terminate_backend(pg_backend_pid())")
        _ = try connection.query("SELECT 1")
      }
    }
    let after = try await processes()
    #expect(after.count == 3)
    #expect(after.isDisjoint(with: before))
  }

  @Test(
    "Whatever server and database say, a statement finds the settings that it relies on, with a pooler between, too")
  func settings() throws {
    let target = try TestServer.shared.database()
    let first = try Connection(target)
    let database = try name(first)
    try first.script(
      """
      ALTER DATABASE \(database) SET bytea_output = 'escape'; ALTER DATABASE \(database) SET TimeZone = 'Asia/Tokyo';
      ALTER DATABASE \(database) SET default_transaction_isolation = 'serializable';
      """)
    let query = """
      SELECT '\\x00ff'::bytea, current_setting('TimeZone'), current_setting('lock_timeout'),
        current_setting('transaction_isolation')
      """
    func check(_ rows: ResultRows) {
      #expect(rows.binary(0, 0) == [0, 255])
      #expect(rows.text(0, 1) == "UTC")
      #expect(rows.text(0, 2) == "20s")
      #expect(rows.text(0, 3) == "read committed")
    }
    let connection = try Connection(target)
    #expect(!connection.isPooled)
    check(try connection.query(query))
    connection.assumePooler()
    // As on another server process: nothing of the session is left.
    try connection.script("DISCARD ALL")
    check(try connection.query(query))
    try connection.script("DISCARD ALL")
    check(try connection.pipeline([.begin, Statement(query), .commit])[1])
    check(try connection.pipeline([Statement(query)])[0])
    try connection.transaction { check(try connection.query(query)) }
    // A level that BEGIN names stays.
    try connection.query("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
    #expect(try connection.query(query).text(0, 3) == "repeatable read")
    connection.rollBack()
    // Other clients of that server process find nothing of it.
    try connection.script("CREATE TABLE seen AS SELECT current_setting('lock_timeout') AS timeout")
    #expect(try connection.query("SELECT timeout FROM seen").text(0, 0) == "0")
  }

  @Test("Behind a pooler, an erasure leaves no setting for the next client")
  func pooledVacuum() throws {
    let connection = try Connection(TestServer.shared.database())
    connection.assumePooler()
    try connection.script("DISCARD ALL")
    try connection.script("CREATE TABLE gantry_mirror (mapped_table text); SET statement_timeout = '10min'")
    #expect(try !MirrorVacuum(on: connection, waitSeconds: 120).run().skipped.contains("gantry_mirror"))
    // A query would bring settings of its own.
    try connection.script(
      "CREATE TABLE seen AS SELECT current_setting('statement_timeout') || ' ' || current_setting('lock_timeout') AS limits"
    )
    #expect(try connection.query("SELECT limits FROM seen").text(0, 0) == "10min 0")
  }

  @Test(
    "A sink works behind PgBouncer that pools transactions", .enabled(if: Pooler.isInstalled, "skipped: no PgBouncer"))
  func pooler() async throws {
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let pooler = try Pooler(database: name(connection))
    defer { pooler.stop() }
    let pooled = try pooler.target()
    try await wait("a pooler that answers") { (try? Connection(pooled)) != nil }
    #expect(try Connection(pooled).isPooled)
    let api = FakeStreams()
    api.state.withLock { state in state.shards = (0..<6).map { FakeStreams.Shard(id: "s\($0)") } }
    for number in 0..<100 { api.write(Sample.patient("p\(number)")) }
    let sink = RunningSink(api, pooled, mapping: try Mapping.load("ris"))
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    for number in 50..<150 { api.write(Sample.patient("p\(number)").with("firstName", "Grace")) }
    try await wait("a mirror that is equal") { try connection.mirrors(api.items) }
    try await sink.stop()
    let locks = try connection.query(
      """
      SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'
        AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
      """)
    #expect(locks.integer(0, 0) == 0, "a lock outlived its transaction")
  }
}
