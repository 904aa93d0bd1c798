import Catalog
import Coordinator
import Environment
import Messages
import Testing

/// Shard 1 splits into 3 and 4.
@Suite struct SplitRoutingTests {
  private var bench = Bench()
  private let parent = ShardID(1)
  private let low = RowKey(table: TableID(1), hash: 0)
  private let load = Call.load(LoadItems(table: TableID(1), settingsVersion: 1, rows: []), into: ShardID(1))

  init() { bench.learnCatalog() }

  private mutating func record(_ phase: ShardSplit.Phase) throws {
    let map = try #require(bench.catalog.shardMap)
    let nodes = map.shards[0].nodes
    let first = ClusterMembers(
      first: nodes.map { Member(node: $0, name: "n\($0.rawValue)", address: "") }, metadata: nodes, map: map)
    let begun = try first.splitting(parent, in: map)
    for members in [begun, try #require(begun.following([begun.splits[0].reaching(phase)]))] {
      #expect(bench.catalog.apply(.changeMembers(members)) == .done)
    }
  }

  private mutating func send(_ call: Call) throws -> Sent {
    bench.coordinator.submit(call, token: 1, now: bench.now)
    return try #require(bench.takeRequests().onlyElement)
  }

  @Test mutating func aWriteGoesToTheChildWithoutATickAndKeepsItsNumber() throws {
    let first = try send(.write(ItemWrite(key: low, action: .delete)))
    try record(.closed)
    bench.answer(first, .refused(.wrongShard))
    let question = try #require(bench.takeRequests().first { $0.isCatalogRead })
    bench.answer(question, .catalog(bench.catalog.encode()))
    let second = try #require(bench.takeRequests().first { $0.isWrite })
    #expect(second.request.shard == ShardID(3))
    #expect(second.request.stamp?.sequence == first.request.stamp?.sequence)
  }

  @Test mutating func aScanGoesOnBehindAShardThatHasClosedSinceItAnswered() throws {
    let first = try send(.scan(RangeRead(lower: low, upper: RowKey(table: TableID(2), hash: 0))))
    try record(.closed)
    bench.learnCatalog()
    bench.answer(first, .page(RangePage()))
    #expect(bench.takeRequests().filter(\.isRange).map(\.request.shard) == [ShardID(2)])
  }

  @Test mutating func callsThatNameAClosedShardEndAtOnce() throws {
    try record(.closed)
    bench.learnCatalog()
    for call in [load, .sizes([TableID(1)], parent)] {
      bench.coordinator.submit(call, token: 1, now: bench.now)
      #expect(bench.outcomes() == ["1 shardClosed"])
    }
  }

  @Test(arguments: [ShardSplit.Phase.closed, .retired])
  mutating func onlyTheParentClearsADoubt(phase: ShardSplit.Phase) throws {
    let first = try send(load)
    try record(phase)
    bench.learnCatalog()
    bench.answer(first, .refused(.outcomeUnknown))
    bench.advance(.milliseconds(20))
    let repeats = bench.takeRequests().filter { $0.request.shard == parent }
    #expect(repeats.count == (phase == .closed ? 1 : 0))
    for sent in repeats { bench.answer(sent, .refused(.wrongShard)) }
    #expect(bench.outcomes() == [phase == .closed ? "1 shardClosed" : "1 outcomeUnknown"])
  }
}
