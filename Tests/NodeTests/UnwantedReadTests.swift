import Items
import Messages
import Testing

@testable import Node

/// A node sends no attribute and no answer that nobody wants.
struct UnwantedReadTests {
  private let node = TestNode()
  private let table: TableID
  private let whole = ItemWrite.item("large", [UInt8](repeating: 1, count: 500))

  init() throws {
    try node.start()
    table = try node.makeTable()
    try #require(node.ask(.write(.put(table, "large", [UInt8](repeating: 1, count: 500))))?.isWritten == true)
  }

  private func read(isScan: Bool, id: UInt64) -> Request {
    let all = RangeRead(
      lower: RowKey(table: table, hash: 0), upper: RowKey(table: TableID(table.rawValue + 1), hash: 0))
    return Request(id: id, shard: ShardID(1), operation: isScan ? .range(all) : .read(table, "large"))
  }

  @Test(arguments: [false, true]) func onlyWantedAttributesLeaveWithTheWholeSize(isScan: Bool) throws {
    var request = read(isScan: isScan, id: 9_000)
    request.wanted = WantedAttributes([Array("PK".utf8), Array("absent".utf8)])
    node.running.received([request], connection: TestNode.connection, now: node.now)
    node.turn()
    let part = EncodedItem(AttributeMap([.init(name: Array("PK".utf8), value: .text("large"))]))
    let page = RangePage(items: [part], count: 1, scannedCount: 1, scannedBytes: UInt64(whole.sizeBytes))
    #expect(node.answers[request.id] == (isScan ? .page(page) : .itemPart(part, wholeBytes: UInt32(whole.sizeBytes))))
    #expect(node.running.reads.wanted.isEmpty)
  }

  @Test(arguments: [false, true]) func anAbandonedReadIsNotServedWhenItsLinkHasRoomAgain(isScan: Bool) {
    let requests = [read(isScan: isScan, id: 9_000), read(isScan: isScan, id: 9_001)]
    node.running.block([TestNode.connection])
    node.running.received(requests, connection: TestNode.connection, now: node.now)
    node.turn()
    node.running.abandon([9_000], connection: TestNode.connection)
    node.running.abandon([9_001], connection: TestNode.connection + 1)
    node.running.block([])
    node.turn()
    #expect(node.answers[9_000] == .notYet)
    #expect(node.answers[9_001].map { $0 != .notYet } == true)
  }
}
