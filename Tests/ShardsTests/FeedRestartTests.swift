import Catalog
import Messages
import Shards
import Testing

@Suite struct FeedRestartTests {
  /// The table loses its only other region, and later gets one again.
  private func checksum(restartingAfter restart: Int?) throws -> UInt64 {
    let shard = try TestShard()
    for (step, hasRegion) in [true, false, true].enumerated() {
      let replication = hasRegion ? ReplicationSettings(region: "a", others: ["b"]) : nil
      let settings = TableSettings(
        id: TestShard.table, key: TestShard.key, version: UInt64(step + 5), replication: replication)
      shard.command(.configure(settings))
      shard.put(rowKey("k", step), item("k", step))
      guard step == restart else { continue }
      try shard.flush()
      try shard.reopen()
    }
    return try shard.checksum()
  }

  @Test(arguments: 0..<3) func aReplicaThatRestartsEqualsOneThatDoesNot(step: Int) throws {
    #expect(try checksum(restartingAfter: step) == checksum(restartingAfter: nil))
  }
}
