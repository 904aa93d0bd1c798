import SinkRows
import Testing

@testable import Sink

@Suite(.needsPostgres)
struct StreamGapTests {
  @Test func aFinishedShardPostponesOnlyTheGapsOfNewerStreams() throws {
    let bench: TestBench = try TestBench()
    let lease: ShardLease = try bench.lease()
    for stream: String in ["earlier", TestBench.stream, "later"] {
      try bench.connection.query(
        "INSERT INTO gantry_gaps (table_name, stream, shard, found_at, reason) VALUES ($1, $2, '', '2020-01-01', '')",
        [.text(TestBench.table), .text(stream)])
    }
    try Leases(connection: bench.connection, table: TestBench.table, owner: lease.owner).finish(lease)
    #expect(try bench.column("SELECT stream FROM gantry_gaps WHERE found_at > '2021-01-01'") == ["later"])
  }
}
