import Coordinator
import Environment
import Items
import Messages
import Testing

/// The leader answers the oldest request at a fixed pace, as a narrow link does.
struct AdmissionTests {
  private static let flooded = TableID(1)
  private static let other = TableID(2)

  private var bench = Bench()
  private var underWay: [Sent] = []
  private var nextToken: UInt64 = 100
  private var ended: [String] = []

  init() throws {
    bench.learnCatalog()
    try bench.meetLeader()
  }

  private static func item(bytes: Int) -> EncodedItem {
    var item = AttributeMap()
    item[[1]] = .binary(Array(repeating: 0, count: bytes))
    return EncodedItem(item)
  }

  private func key(of table: TableID) -> RowKey { RowKey(table: table, partition: .text("p"), sort: nil) }

  @discardableResult private mutating func submit(_ call: Call, count: Int = 1) -> UInt64 {
    for _ in 0..<count {
      nextToken += 1
      bench.coordinator.submit(call, token: nextToken, now: bench.now)
    }
    collect()
    return nextToken
  }

  @discardableResult private mutating func put(bytes: Int, in table: TableID, count: Int = 1) -> UInt64 {
    submit(.write(ItemWrite(key: key(of: table), action: .put(Self.item(bytes: bytes)))), count: count)
  }

  private mutating func collect() {
    let read = key(of: Self.flooded)
    underWay += bench.takeRequests().filter { $0.isWrite || $0.isFeature || $0.isRead(of: read) }
    ended += bench.outcomes()
  }

  /// One answer for each 20 ms.
  private mutating func serve(_ count: Int, with answer: Answer = .written(WriteAnswer(oldBytes: 0, newBytes: 9))) {
    for _ in 0..<count {
      bench.advance(.milliseconds(20))
      if !underWay.isEmpty { bench.answer(underWay.removeFirst(), answer) }
      collect()
    }
  }

  private var refusedCount: Int { ended.count { $0.contains("overloaded") } }

  @Test mutating func aBurstWaitsAndIsServedWhole() {
    put(bytes: 390_000, in: Self.flooded, count: 40)
    #expect(underWay.count == 6)
    serve(40)
    #expect(ended.count { $0.hasSuffix("written") } == 40)
  }

  @Test mutating func theSurplusIsRefusedAndNeverSent() {
    put(bytes: 390_000, in: Self.flooded, count: 500)
    serve(60)
    #expect(ended.count == 500 && underWay.isEmpty)
    #expect(ended.count { $0.hasSuffix("written") } == 500 - refusedCount && refusedCount > 400)
  }

  @Test(arguments: [100, 390_000]) mutating func aFloodDoesNotStarveAnotherTable(bytes: Int) {
    put(bytes: bytes, in: Self.flooded, count: 2_000)
    let ahead = underWay.count
    let token = put(bytes: bytes, in: Self.other)
    for sent in underWay.prefix(2) { bench.answer(sent, .written(WriteAnswer(oldBytes: 0, newBytes: 9))) }
    collect()
    for sent in underWay.dropFirst(ahead) { bench.answer(sent, .written(WriteAnswer(oldBytes: 0, newBytes: 9))) }
    collect()
    #expect(ended.contains("\(token) written"))
  }

  @Test mutating func largeCallsThatLookForALeaderKeepToTheWindow() throws {
    put(bytes: 100, in: Self.flooded)
    let sent = underWay.removeFirst()
    bench.answer(sent, .refused(.notLeader(leader: nil)))
    for other in [sent.node.next, sent.node.next.next] { bench.coordinator.linkDown(other, now: bench.now) }
    put(bytes: 390_000, in: Self.flooded, count: 200)
    for _ in 0..<200 {
      bench.advance(.milliseconds(2))
      collect()
    }
    let large = underWay.filter { $0.request.operation.bytesCarried > 100_000 }
    #expect(large.count == 6)
  }

  @Test mutating func smallCallsPassLargeOnes() {
    put(bytes: 390_000, in: Self.flooded, count: 40)
    put(bytes: 100, in: Self.flooded)
    #expect(underWay.count == 7)
  }

  @Test mutating func anOutageRefusesNothing() {
    put(bytes: 390_000, in: Self.flooded, count: 40)
    serve(1)
    for _ in 0..<70 { bench.advance(.milliseconds(20)) }
    collect()
    #expect(refusedCount == 0)
  }

  @Test mutating func aCrowdedProcessRefusesOnlyTheTableWithTheLongQueue() {
    put(bytes: 100, in: Self.flooded, count: 2_000)
    bench.coordinator.pressure.isCrowded = true
    let refused = put(bytes: 100, in: Self.flooded)
    put(bytes: 100, in: Self.other)
    #expect(ended.count == 1 && ended[0].hasPrefix("\(refused) ") && refusedCount == 1)
  }

  @Test mutating func unreadAnswersStopOnlyLargeCalls() throws {
    let get = Call.get(key(of: Self.flooded), consistent: true)
    submit(get)
    serve(1, with: .item(Self.item(bytes: 390_000)))
    bench.coordinator.pressure.hasUnreadAnswers = true
    submit(get)
    put(bytes: 100, in: Self.flooded)
    #expect(refusedCount == 1 && underWay.map(\.isWrite) == [true])
  }

  private mutating func transact(count: Int) {
    let put = ItemWrite(key: key(of: Self.flooded), action: .put(Self.item(bytes: 390_000)))
    submit(.transactWrite([TransactionAction(put)], token: nil), count: count)
  }

  @Test mutating func transactionsWaitAndTheirSurplusIsRefused() {
    transact(count: 200)
    // Each counts as a whole and with its step.
    #expect(underWay.count == 3)
    serve(60, with: TransactionAnswer.findings([.passed(WriteAnswer(oldBytes: 0, newBytes: 390_000))]).encoded)
    #expect(ended.count == 200 && underWay.isEmpty)
    #expect(ended.count { $0.contains("committed") } == 200 - refusedCount && refusedCount > 100)
  }

  @Test mutating func aTransactionThatHasWaitedEndsByItsDeadline() {
    transact(count: 4)
    bench.advance(.milliseconds(400))
    submit(.transactGet([key(of: Self.other)]))
    for _ in 0..<480 { bench.advance(.milliseconds(20)) }
    collect()
    #expect(ended.count == 4)
  }

  @Test(arguments: [(100, 94), (390_000, 6)]) mutating func getsCountAsTheirLastAnswers(bytes: Int, sent: Int) {
    submit(.get(key(of: Self.flooded), consistent: true), count: 100)
    #expect(underWay.count == 6)
    for read in exchange(&underWay, with: []) { bench.answer(read, .item(Self.item(bytes: bytes))) }
    collect()
    #expect(underWay.count == sent)
  }
}
