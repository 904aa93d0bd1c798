import Glibc
import Testing

@testable import PostgreSQL
@testable import Sink

@Suite(.needsPostgres) struct FrozenServerTests {
  enum Call: CaseIterable { case query, largeQuery, pipeline, script, copy, largeCopy }

  private static let silence = PostgresError(kind: .connection, message: "no answer in time")

  private func connect(_ target: PostgresTarget) throws -> Connection {
    let connection = try Connection(target)
    connection.probeIntervalMs = 100
    return connection
  }

  /// The large calls fill the socket's buffer.
  private func make(_ call: Call, on connection: Connection) throws {
    let rows = String(repeating: "a row of the table\n", count: 200_000)
    switch call {
    case .query: try connection.query("SELECT 1")
    case .largeQuery: try connection.query("SELECT length($1)", [.text(rows)])
    case .pipeline: _ = try connection.pipeline([.begin, .commit])
    case .script: try connection.script("SELECT 1; SELECT 2")
    case .copy: try connection.copy("COPY t FROM STDIN", [])
    case .largeCopy: try connection.copy("COPY t FROM STDIN", Array(rows.utf8))
    }
  }

  @Test(arguments: Call.allCases) func everyCallKeepsTheTimeout(call: Call) throws {
    let connection = try connect(TestServer.shared.remote(as: "localhost", "&sslmode=disable&connect_timeout=60"))
    try connection.script("CREATE TEMP TABLE t (a text)")
    try make(call, on: connection)
    let backend = Int32(connection.processID)
    try #require(backend > 1)
    defer { kill(backend, SIGCONT) }
    if call == .largeCopy {
      // The server stops reading after the copy has begun.
      try connection.script("TRUNCATE t; ALTER TABLE t ADD CHECK (pg_sleep(600) IS NOT NULL)")
    } else {
      kill(backend, SIGSTOP)
    }
    connection.answerTimeoutMs = 100
    #expect(throws: Self.silence) { try make(call, on: connection) }
    connection.rollBack()
    kill(backend, SIGTERM)
  }

  @Test func aLongStatementGoesOn() throws {
    let connection = try connect(TestServer.shared.remote(as: "localhost", "&sslmode=disable&connect_timeout=60"))
    #expect(try connection.query("SELECT 7, pg_sleep(0.4)").integer(0, 0) == 7)
  }

  /// The server is shared, so the test takes away only its own way to it.
  @Test func aSilentServerThatTakesNoConnectionIsLost() throws {
    let (server, link) = (TestServer.shared, TestServer.shared.file("link"))
    let keywords = try server.database().keywords + [("host", link)]
    try #require(symlink(server.file(""), link) == 0)
    let connection = try Connection(keywords: keywords)
    connection.probeIntervalMs = 100
    unlink(link)
    #expect(throws: Self.silence) { try connection.script("SELECT pg_sleep(60)") }
  }

  @Test func aRefusedCopyOrScriptLeavesTheConnectionUsable() throws {
    let connection = try Connection(TestServer.shared.remote(as: "localhost", "&sslmode=disable"))
    #expect(throws: PostgresError.self) { try connection.copy("COPY missing FROM STDIN", []) }
    #expect(throws: PostgresError.self) { try connection.script("SELECT 1; SELECT 1 / 0; SELECT 2") }
    #expect(try connection.query("SELECT 7").integer(0, 0) == 7)
  }
}
