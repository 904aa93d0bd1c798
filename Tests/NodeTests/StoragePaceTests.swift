import Environment
import Messages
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

  @Test func onlyANodeThatTakesWritesHasALimit() throws {
    let node = TestNode()
    try node.start()
    let table = try node.makeTable()
    #expect(node.ask(.write(.put(table, "a")))?.isWritten == true)
    #expect(node.running.storageBytesPerSecond(now: node.now) == StoragePace.bytesPerSecondMin)
    #expect(node.running.storageBytesPerSecond(now: node.now + .seconds(1)) == nil)
  }
}
