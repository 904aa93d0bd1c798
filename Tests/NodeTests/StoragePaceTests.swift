import Environment
import Journal
import Messages
import Raft
import Replicas
import Testing

@testable import Node

@Suite struct StoragePaceTests {
  private let configuration = NodeConfiguration(
    cluster: TestNode.cluster, node: NodeID(1), nodes: [NodeID(1)], shards: 1, replication: 1, dataDirectory: "/data")

  private func rate(overlayPercent: Int = 0, logPercent: Int = 0) -> Int {
    StoragePace.bytesPerSecond(
      overlayBytes: configuration.overlayBytesMax / 100 * overlayPercent,
      logBytes: configuration.journalBytesMax / 100 * logPercent, configuration) ?? .max
  }

  @Test func itRisesAsRoomShrinksAndEndsLongBeforeWritesAreRefused() {
    let rates = (0...100).map { rate(overlayPercent: $0) }
    #expect(rates == rates.sorted())
    #expect(rates[40] == StoragePace.bytesPerSecondMin && rates[60] > 4 * rates[40] && rates[70] == .max)
  }

  @Test func aLogBeyondItsBoundEndsTheLimitToo() {
    #expect(rate(logPercent: 80) == StoragePace.bytesPerSecondMin)
    #expect(rate(logPercent: 140) == .max)
  }

  @Test func theLimitEndsBeforeTheReserveSegmentIsNeeded() throws {
    let node = TestNode()
    node.configuration.overlayBytesMax = 8 << 20
    node.configuration.journalBytesMax = 8 << 20
    try node.start()
    let table = try node.makeTable()
    node.heldLane = .preparation
    var wasPacedWithOneSpare = false
    for number in 0..<200 where node.running.journal.sparesReady > 0 {
      #expect(node.ask(.write(.put(table, "k\(number)")))?.isWritten == true)
      guard node.running.journal.sparesReady == 1 else { continue }
      guard node.running.storageBytesPerSecond(now: node.now) == nil else {
        wasPacedWithOneSpare = true
        continue
      }
      #expect(wasPacedWithOneSpare)
      return
    }
    Issue.record("The reserve was used while segments were made slowly.")
  }

  @Test func aFollowerThatWaitsForASnapshotEndsTheLimit() throws {
    let node = TestNode()
    node.configuration.overlayBytesMax = 64 << 10
    node.configuration.journalBytesMax = 8 << 20
    try node.start()
    let table = try node.makeTable()
    node.heldLane = .storage
    for number in 0..<1_000 where node.running.overlayBytes <= 32 << 10 {
      _ = node.ask(.write(.put(table, "k\(number)")))
    }
    #expect(node.running.storageBytesPerSecond(now: node.now) != nil)
    let frame = SnapshotFrame(group: GroupID(1), fetch: 1, body: .open(atLeast: LogPosition(index: 1, term: 1)))
    node.running.receivedBulk(frame.encode(), from: NodeID(7), now: node.now)
    #expect(node.running.storageBytesPerSecond(now: node.now) == nil)
  }

  @Test func onlyANodeThatTakesWritesHasALimit() throws {
    let node = TestNode()
    try node.start()
    let table = try node.makeTable()
    #expect(node.ask(.write(.put(table, "a")))?.isWritten == true)
    #expect(node.running.storageBytesPerSecond(now: node.now) == StoragePace.bytesPerSecondMin)
    #expect(node.running.storageBytesPerSecond(now: node.now + .seconds(1)) == nil)
  }
}
