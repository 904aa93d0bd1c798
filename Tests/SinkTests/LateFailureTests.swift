import Testing

@testable import PostgreSQL
@testable import Sink

@Suite(.needsPostgres) struct LateFailureTests {
  @Test("A statement fails if its implicit commit does") func implicitCommit() throws {
    let bench = try TestBench()
    try bench.connection.script("CREATE TABLE late (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)")
    #expect(throws: PostgresError.self) { _ = try bench.connection.query("INSERT INTO late VALUES (1), (1)") }
    #expect(throws: PostgresError.self) { try bench.connection.copy("COPY late FROM STDIN", Array("1\n1\n".utf8)) }
    #expect(try bench.column("SELECT n FROM late").isEmpty)
  }
}
