import Environment
import Expressions
import Items
import Journal
import Messages
import Raft
import Replicas
import Testing

@testable import Node

/// Whatever clients ask for, a turn of the node stays short: long work goes on in later turns.
@Suite struct LongWorkTests {
  private static let count = 1_500

  private func makeRoom(_ configuration: inout NodeConfiguration) {
    configuration.overlayBytesMax = 64 << 20
    configuration.journal = JournalConfiguration(segmentBytes: 4 << 20)
    configuration.journalBytesMax = 64 << 20
  }

  private func submitItems(of table: TableID, to node: TestNode) -> [Request] {
    let writes = (0..<Self.count).map { number in
      Request(
        id: UInt64(4_000_000 + number), shard: ShardID(1),
        operation: .write(.put(table, "item-\(number)", [1, 2, 3])))
    }
    node.running.received(writes, connection: TestNode.connection, now: node.now)
    return writes
  }

  private func filled() throws -> (node: TestNode, table: TableID) {
    var configuration: NodeConfiguration = TestNode.configuration()
    makeRoom(&configuration)
    let node: TestNode = TestNode(configuration)
    try node.start()
    let table: TableID = try node.makeTable()
    let writes: [Request] = submitItems(of: table, to: node)
    #expect(node.run { writes.allSatisfy { node.answers[$0.id]?.isWritten == true } })
    return (node, table)
  }

  private func whole(_ table: TableID) -> RangeRead {
    RangeRead(
      lower: RowKey(table: table, hash: 0), upper: RowKey(table: TableID(table.rawValue + 1), hash: 0), consistent: true
    )
  }

  /// Ends one turn, without those that the node asks for besides.
  private func oneTurn(_ node: TestNode) -> [UInt64: Answer] {
    let effects = node.running.takeEffects(now: node.now)
    var answers: [UInt64: Answer] = [:]
    for response in effects.responses.flatMap(\.responses) { answers[response.id] = response.answer }
    return answers
  }

  /// One turn of the leader. Its followers hear nothing from it for as long as the turn takes.
  private func oneTurn(of leader: TestNode, in cluster: TestCluster) throws -> NodeEffects {
    let began: Instant = leader.now
    leader.running.tick(now: began)
    let effects: NodeEffects = leader.running.takeEffects(now: began)
    cluster.pause(leader.id)
    for follower: TestNode in cluster.nodes where follower !== leader { follower.tick(after: leader.now.since(began)) }
    cluster.settle()
    for (to, bytes, _) in effects.consensus where !Pulse.isOne(bytes) {
      cluster[to].receive(try ConsensusFrame(bytes), from: leader.id)
    }
    cluster.settle()
    for (from, frame) in cluster.resume(leader.id) {
      for bytes in ConsensusFrame.encode(frame.parts) {
        leader.running.receivedConsensus(bytes, from: from, now: leader.now)
      }
    }
    for job in effects.jobs {
      try job.work()
      leader.running.jobFinished(job.id, error: nil, now: leader.now)
    }
    return effects
  }

  @Test(arguments: [true, false])
  func aLeaderSendsHeartbeatsAndKeepsItsTermUnderScansOrLargeGets(isScan: Bool) throws {
    let cluster: TestCluster = TestCluster(change: makeRoom)
    try cluster.start()
    let table: TableID = try cluster.makeTable()
    let large: ItemWrite = .put(table, "large", [UInt8](repeating: 1, count: 100_000))
    try #require(cluster.ask(.write(large))?.isWritten == true)
    let leader: TestNode = try #require(cluster.leader(of: ShardID(1)))
    let writes: [Request] = isScan ? submitItems(of: table, to: leader) : []
    let isFilled: Bool = cluster.run { writes.allSatisfy { leader.answers[$0.id]?.isWritten == true } }
    try #require(isFilled)
    func terms() -> [Term?] { cluster.nodes.map { node in node.running.status.first { $0.shard == ShardID(1) }?.term } }
    let termsBefore: [Term?] = terms()

    let operation: Messages.Operation = isScan ? .range(whole(table)) : .read(table, "large")
    let count: UInt64 = isScan ? 4 : 800
    let reads: [Request] = (0..<count).map { Request(id: 5_000_000 + $0, shard: ShardID(1), operation: operation) }
    leader.timePerLook = .milliseconds(1)
    leader.running.received(reads, connection: TestNode.connection, now: leader.now)
    var served: Int = 0
    var turnsWithHeartbeats: Int = 0
    for _ in 0..<2_000 where served < reads.count {
      let effects: NodeEffects = try oneTurn(of: leader, in: cluster)
      if !effects.consensus.isEmpty { turnsWithHeartbeats += 1 }
      for response: Response in effects.responses.flatMap(\.responses) {
        switch response.answer {
        case .page, .item: served += 1
        default: break
        }
      }
    }
    #expect(served == reads.count)
    #expect(turnsWithHeartbeats > 5)
    #expect(terms() == termsBefore)
  }

  @Test func aLongPageTakesManyTurnsAndOthersAreAnsweredMeanwhile() throws {
    let (node, table) = try filled()
    node.timePerLook = .microseconds(400)
    let page = Request(id: 1_000_001, shard: ShardID(1), operation: .range(whole(table)))
    node.running.received([page], connection: TestNode.connection, now: node.now)
    var turns = 0
    var reads = 0
    var found: RangePage?
    while found == nil, turns < 1_000 {
      turns += 1
      let id = UInt64(2_000_000 + turns)
      node.running.received(
        [Request(id: id, shard: ShardID(1), operation: .read(table, "item-7"))], connection: TestNode.connection,
        now: node.now)
      let answers = oneTurn(node)
      if answers[id] != nil { reads += 1 }
      if case .page(let answer)? = answers[page.id] { found = answer }
    }
    #expect(turns > 5)
    #expect(reads == turns, "A get waits for no page.")
    #expect(found?.scannedCount == UInt32(Self.count) || found?.last != nil)
  }

  /// It says where the next one begins, and together they are the whole table. Only a page that takes a second has fewer
  /// than 1,000 items.
  @Test(arguments: [(2, 1_000, 2), (10, 256, 6)] as [(UInt64, UInt32, Int)])
  func aPageThatTakesTooLongEndsEarlyAndTheNextGoesOn(msPerLook: UInt64, itemsMin: UInt32, pageCount: Int) throws {
    let (node, table) = try filled()
    node.timePerLook = .milliseconds(msPerLook)
    var read = whole(table)
    var items: [EncodedItem] = []
    var pages = 0
    while true {
      guard case .page(let page)? = node.ask(.range(read)) else {
        Issue.record("A page was not answered.")
        return
      }
      pages += 1
      items += page.items
      guard let last = page.last else { break }
      #expect(page.scannedCount >= itemsMin)
      read.lower = RowKey(bytes: last.bytes + [0])
    }
    #expect(pages == pageCount)
    #expect(Set(items).count == Self.count)
  }

  @Test func aLargeBatchGoesInOverManyTurns() throws {
    let (node, table) = try filled()
    node.timePerLook = .milliseconds(1)
    let requests = (0..<400).map { number in
      Request(
        id: UInt64(3_000_000 + number), shard: ShardID(1),
        operation: .write(.put(table, "new-\(number)", [UInt8](repeating: 1, count: 4_000))))
    }
    node.running.received(requests, connection: TestNode.connection, now: node.now)
    #expect(node.running.operationsWaiting == requests.count)
    node.turn()
    #expect(node.run { requests.allSatisfy { node.answers[$0.id]?.isWritten == true } })
  }

  /// What a peer does not take would only fill this node's memory.
  @Test func readsForABlockedConnectionWait() throws {
    let (node, table) = try filled()
    node.running.block([TestNode.connection])
    let get = node.submit(.read(table, "item-1"))
    let page = node.submit(.range(whole(table)))
    let write = node.submit(.write(.put(table, "other")))
    #expect(node.run { node.answers[write] != nil })
    #expect(node.answers[get] == nil && node.answers[page] == nil)
    node.running.block([])
    #expect(node.run { node.answers[get] != nil && node.answers[page] != nil })
  }

  @Test func nothingIsReadForAConnectionThatHasEnded() throws {
    let (node, table) = try filled()
    node.running.block([TestNode.connection])
    node.submit(.read(table, "item-1"))
    node.submit(.range(whole(table)))
    node.running.connectionEnded(TestNode.connection)
    #expect(node.running.operationsWaiting == 0)
  }
}
