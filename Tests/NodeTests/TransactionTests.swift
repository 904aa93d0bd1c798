import Catalog
import Environment
import Messages
import Node
import Testing

/// Shards end the transactions of a coordinator that has died. The test plays that coordinator.
@Suite struct AbandonedTransactionTests {
  private let cluster = TestCluster(shards: 2) { $0.tokenLifetime = .seconds(3) }
  private let shards = [ShardID(1), ShardID(2)]
  private let id = TransactionID(origin: 5, sequence: 1)
  /// One for each shard. The first shard is the home.
  private let writes: [ItemWrite]

  init() throws {
    try cluster.start()
    let table = try cluster.makeTable()
    let map = try #require(cluster.nodes[0].running.catalog?.shardMap)
    let all = try (0..<40).map { try ItemWrite.count(table, "k\($0)") }
    writes = shards.compactMap { shard in all.first { map.shard(for: $0.key.hash).id == shard } }
  }

  private func ask(_ request: any FeatureRequest, _ shard: Int = 0) -> TransactionAnswer? {
    cluster.ask(.feature(request), shard: shards[shard]).flatMap { TransactionAnswer($0) }
  }

  private func begin() {
    #expect(ask(BeginTransaction(id: id, token: nil, participants: writes.map(\.key.hash), patienceMs: 500)) == .done)
  }

  private func prepare() {
    for (shard, write) in writes.enumerated() {
      _ = ask(PrepareTransaction(id: id, home: writes[0].key.hash, actions: [TransactionAction(write)]), shard)
      #expect(cluster.ask(.write(write), shard: shards[shard]) == .refused(.conflict))
    }
  }

  private func isClean() -> Bool {
    cluster.nodes.compactMap(\.node).allSatisfy { node in shards.allSatisfy { node.openTransactions(of: $0) == (0, 0) }
    }
  }

  private var counters: [Int?] {
    zip(writes, shards).map { cluster.ask(.get($0.key, consistent: true), shard: $1)?.counter }
  }

  @Test func anUndecidedOneIsAbortedAndALateCommitIsRefused() {
    begin()
    prepare()
    #expect(cluster.run(ticks: 100, until: isClean))
    #expect(ask(DecideTransaction(id: id, commits: true, sizes: [])) == .aborted)
    #expect(counters == [0, 0])
  }

  @Test func aLeaderThatNeverHeardFromAMemberEndsItToo() throws {
    begin()
    prepare()
    for node in cluster.nodes { node.kill() }
    for node in cluster.nodes.dropLast() { try node.start(seed: 7 + UInt64(node.id.rawValue)) }
    #expect(cluster.run(ticks: 1_000) { shards.allSatisfy { cluster.leader(of: $0) != nil } && isClean() })
    #expect(counters == [0, 0])
  }

  @Test func aPrepareThatComesAfterTheAbortLeavesNoLock() {
    begin()
    #expect(ask(DecideTransaction(id: id, commits: false, sizes: [])) == .aborted)
    prepare()
    #expect(cluster.run(ticks: 100, until: isClean))
    #expect(counters == [0, 0])
  }

  @Test func aHalfCommittedOneIsCompletedOnceAfterAPowerCut() throws {
    begin()
    prepare()
    #expect(ask(DecideTransaction(id: id, commits: true, sizes: [])) == .committed)
    #expect(ask(FinishTransaction(id: id, commits: true)) == .done)
    #expect(counters == [1, 0])
    var random = SeededRandom(seed: 3)
    for node in cluster.nodes { node.crash(&random) }
    try cluster.start()
    #expect(cluster.run(ticks: 1_000) { shards.allSatisfy { cluster.leader(of: $0) != nil } && isClean() })
    #expect(counters == [1, 1])
  }

  /// TRAPS 33.
  @Test func aTokenEndsByTheMonotonicClockWhateverWallClocksShow() {
    let request = WriteTogether(
      id: id, token: ClientToken(text: [1], digest: 1), actions: [TransactionAction(writes[0])])
    for node in cluster.nodes { node.wallTimeMs = 1_800_000_000_000 }
    _ = ask(request)
    for node in cluster.nodes { node.wallTimeMs = 1_900_000_000_000 }
    _ = cluster.run(ticks: 280)
    _ = ask(request)
    #expect(counters[0] == 1)
    _ = cluster.run(ticks: 50)
    _ = ask(request)
    #expect(counters[0] == 2)
  }
}
