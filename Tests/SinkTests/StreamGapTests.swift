import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

@Suite(.needsPostgres)
struct StreamGapTests {
  @Test func aLongPauseWithoutACheckpointIsAGap() async throws {
    let shop = try ChangingShop()
    try await shop.load()
    try shop.alter("UPDATE gantry_loads SET started_at = now() - interval '9 days'")
    try shop.alter("UPDATE gantry_shards SET caught_up_at = now() - interval '25 hours'")
    shop.api.write(Sample.patient("missed"))
    shop.api.trim("s1", keeping: 0)
    let sink = RunningSink(shop.api, shop.target, mapping: shop.mapping)
    try await wait("a look and no load") {
      try shop.connection.rowCount("gantry_shards WHERE caught_up_at > now() - interval '1 hour'") == 1
        && !shop.isLoadDue
    }
    try await sink.stop()
    #expect(try shop.connection.mirrors(shop.api.items) && shop.connection.rowCount("gantry_gaps") == 1)
  }

  @Test func theChildOfAShardThatWasJustReadHasNoGap() async throws {
    let shop = try ChangingShop()
    try await shop.load()
    try shop.alter("UPDATE gantry_loads SET started_at = now() - interval '9 days'")
    try shop.alter("UPDATE gantry_shards SET caught_up_at = now()")
    let shards = ShardTable(connection: shop.connection, table: TestBench.table)
    _ = try shards.update(TestBench.stream, [StreamShard(id: "child", parent: "s1")])
    #expect(try !shards.recordPause(ShardLease(stream: TestBench.stream, shard: "child", owner: "a", epoch: 1)))
  }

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
