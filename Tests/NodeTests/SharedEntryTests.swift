import Catalog
import Environment
import Items
import Messages
import Raft
import Replicas
import Shards
import Testing

@testable import Node

/// The puts of one turn share a log entry.
@Suite struct SharedEntryTests {
  private let cluster = TestCluster { $0.overlayBytesMax = 1 << 20 }
  private static let numbers: ClosedRange<UInt64> = 1...4

  private func stamp(_ number: UInt64) -> OperationStamp {
    OperationStamp(origin: 7, sequence: number, answeredBelow: 1, issuedAtMs: 1_000)
  }

  /// Raises one counter four times in one turn, and returns how many entries that took.
  private func countTogether(in table: TableID, on leader: TestNode, after first: [Request] = []) throws -> LogIndex {
    let replica = try #require(leader.running.replica(GroupID(1)))
    let writes = try Self.numbers.map {
      Request(
        id: 9_000 + $0, shard: ShardID(1), term: replica.raft.term, stamp: stamp($0),
        operation: .write(try count(table)))
    }
    leader.running.received(first, connection: TestNode.connection, now: leader.now)
    let before = replica.raft.last.index
    leader.running.received(writes, connection: TestNode.connection, now: leader.now)
    let entries = replica.raft.last.index - before
    #expect(cluster.run { writes.allSatisfy { leader.answers[$0.id]?.isWritten == true } })
    return entries
  }

  private func count(_ table: TableID) throws -> ItemWrite {
    var write = try ItemWrite.count(table, "k")
    write.returns = []
    return write
  }

  @Test func theNextLeaderKnowsEachPut() throws {
    try cluster.start()
    let table = try cluster.makeTable()
    let leader = try #require(cluster.leader(of: ShardID(1)))
    #expect(try countTogether(in: table, on: leader) == 1)
    leader.kill()
    #expect(cluster.ask(.read(table, "k"))?.counter == 4)
    #expect(try countTogether(in: table, on: #require(cluster.leader(of: ShardID(1)))) == 0)
  }

  @Test(arguments: [true, false]) func aStreamShowsEachPut(beginsInTheSameTurn: Bool) throws {
    try cluster.start()
    let table = try cluster.makeTable()
    let leader = try #require(cluster.leader(of: ShardID(1)))
    var settings = try #require(leader.running.replica(GroupID(1))?.shard?.settings(of: table))
    settings.version += 1
    settings.stream = StreamSettings(view: .newImage, startedAtMs: 10)
    let change = Request(id: 9_000, shard: ShardID(1), operation: .configureTable(settings.encode()))
    if !beginsInTheSameTurn { #expect(cluster.ask(change.operation) == .done) }
    #expect(try countTogether(in: table, on: leader, after: beginsInTheSameTurn ? [change] : []) == 1)
    let read = StreamRead(table: table, startedAtMs: 10, start: .horizon, recordsMax: 10)
    guard case .stream(let page) = cluster.ask(.stream(read)) else { throw TestFailure("The stream was not read.") }
    #expect(page.records.map { Answer.item($0.new).counter } == [1, 2, 3, 4])
  }
}
