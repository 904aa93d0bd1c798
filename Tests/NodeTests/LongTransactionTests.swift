import Catalog
import Environment
import Journal
import Messages
import Node
import Testing

/// Each look at the leader's clock takes 6 ms here, so each large item needs a step of its own.
@Suite struct LongTransactionTests {
  private let cluster: TestCluster = TestCluster { configuration in
    configuration.journal = JournalConfiguration(segmentBytes: 1 << 20)
    configuration.journalBytesMax = 16 << 20
    configuration.overlayBytesMax = 16 << 20
  }
  private let table: TableID
  private let leader: TestNode
  private let names: [String] = ["a", "b", "c", "d", "e"]

  init() throws {
    try cluster.start()
    table = try cluster.makeTable()
    leader = try #require(cluster.leader(of: ShardID(1)))
  }

  /// Submits a transaction, and `meanwhile` after its steps for all items but the last.
  private func transact(filler: Int, meanwhile: [ItemWrite]) throws -> [ItemFinding] {
    let actions: [TransactionAction] = try names.map { TransactionAction(try .count(table, $0, filler: filler)) }
    let write: WriteTogether = WriteTogether(id: TransactionID(origin: 5, sequence: 1), token: nil, actions: actions)
    let node: Node = leader.running
    leader.timePerLook = .milliseconds(6)
    node.received(
      [Request(id: 9_000, shard: ShardID(1), operation: .feature(write))], connection: TestNode.connection,
      now: leader.now)
    for _ in 0..<names.count - 2 { #expect(node.takeEffects(now: leader.now).hasMore) }
    leader.timePerLook = .zero
    let others: [Request] = meanwhile.enumerated().map {
      Request(id: 9_001 + UInt64($0.offset), shard: ShardID(1), operation: .write($0.element))
    }
    node.received(others, connection: TestNode.connection, now: leader.now)
    #expect(cluster.run { leader.answers[9_000] != nil })
    guard case .findings(let findings)? = leader.answers[9_000].flatMap({ TransactionAnswer($0) }) else { return [] }
    return findings
  }

  private var counters: [Int?] { names.map { cluster.ask(.read(table, $0))?.counter } }

  @Test func aWriteBetweenTheStepsIsNotLost() throws {
    let findings: [ItemFinding] = try transact(filler: 20_000, meanwhile: [.count(table, "a")])
    #expect(findings.map { $0.answer != nil } == [true, true, true, true, true])
    #expect(counters == [2, 1, 1, 1, 1])
  }

  @Test func manyLargeItemsThatChangedCancelIt() throws {
    let findings: [ItemFinding] = try transact(filler: 150_000, meanwhile: names.map { try .count(table, $0) })
    #expect(findings.map { $0 == .conflict } == [false, false, true, true, false])
    #expect(counters == [1, 1, 1, 1, 1])
  }
}
