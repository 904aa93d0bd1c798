import Items
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

@Suite(.needsPostgres) struct VanishedShardTests {
  @Test("A shard that is listed again is read on") func returns() async throws {
    let api = FakeStreams()
    let target = try TestServer.shared.database()
    let connection = try Connection(target)
    let first = RunningSink(api, target, mapping: .none)
    try await wait("a load that is done") { try connection.hasLoadedTable() }
    try await first.stop()
    let shards = ShardTable(connection: connection, table: TestBench.table)
    #expect(try shards.closeVanished(TestBench.stream, [], among: []) == 0, "It was added after the listing.")
    #expect(try shards.closeVanished(TestBench.stream, [], among: shards.known(TestBench.stream)) == 1)
    let second = RunningSink(api, target, mapping: .none)
    defer { second.task.cancel() }
    try await wait("a gap that is mended") {
      try connection.query("SELECT 1 FROM gantry_gaps WHERE resynchronised_at IS NULL").count == 0
    }
    try #require(try shards.known(TestBench.stream).map(\.isFinished) == [false])
    api.write(Sample.patient("p"))
    try await wait("a mirror that follows") { try connection.mirrors(api.items) }
  }

  @Test("It stays closed once it is read to its end, or its child is read", arguments: ["parent", "child"])
  func staysClosed(read: String) throws {
    let bench = try TestBench()
    let shards = ShardTable(connection: bench.connection, table: TestBench.table)
    let listed = [StreamShard(id: "parent"), StreamShard(id: "child", parent: "parent")]
    _ = try shards.update(TestBench.stream, listed)
    #expect(try shards.closeVanished(TestBench.stream, [listed[1]], among: shards.known(TestBench.stream)) == 1)
    if read == "parent" { try shards.reopenReturned(TestBench.stream, listed) }
    let lease = try bench.lease(read)
    try Leases(connection: bench.connection, table: TestBench.table, owner: lease.owner).finish(lease)
    try shards.reopenReturned(TestBench.stream, listed)
    #expect(try bench.column("SELECT shard FROM gantry_shards WHERE is_finished").contains("parent"))
  }
}
