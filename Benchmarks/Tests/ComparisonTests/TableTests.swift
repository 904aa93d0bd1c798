import Items
import Load
import Messages
import NIOCore
import Testing

@testable import Comparison

@Suite struct TableTests {
  private func items(of call: WireCall) throws -> [JSONValue] {
    let tables: JSONValue? = try JSONValue(parsing: call.body)["RequestItems"]
    return ((tables?["compare"] ?? tables?["plain"])?.elements ?? []).compactMap { $0["PutRequest"]?["Item"] }
  }

  @Test func aFillWritesEachKeyOnceInTheStoredOrder() throws {
    var source: FillSource = DynamoTable.fill(order: DynamoTable.storedOrder(keys: 1_010))
    #expect(source.callCount == 41)
    var keys: [[UInt8]] = []
    for _ in 0..<source.callCount {
      keys += try items(of: source.next().call).map { Array(($0["pk"]?["S"]?.text ?? "").utf8) }
    }
    let stored: [[UInt8]] = (0..<1_010).map(KeySpace.key).sorted {
      RowKey(table: TableID(1), partition: .string($0)) < RowKey(table: TableID(1), partition: .string($1))
    }
    #expect(keys == stored)
  }

  @Test func aBatchNamesDifferentItems() throws {
    var source = TableSource(.batch, PartitionedTable(hasIndexes: false), items: 100, seed: 1)
    for _ in 0..<20 { #expect(try Set(items(of: source.next().call).map { $0["sk"] }).count == 25) }
  }

  @Test func aWriteMovesItsItemInOneIndexAndAQueryAsksForItsPartition() throws {
    let table = PartitionedTable(hasIndexes: true)
    let versions: [JSONValue?] = try [1, 2].map { try JSONValue(parsing: table.put(1_234, version: $0).body)["Item"] }
    #expect(versions[0]?["state"] != versions[1]?["state"])
    #expect(try #require(versions[0]?["group"]) == versions[1]?["group"])
    let asked: [JSONValue?] = try [1_199, 1_200, 1_299, 1_300].map {
      try JSONValue(parsing: table.query($0).body)["ExpressionAttributeValues"]?[":p"]
    }
    #expect(asked.map { $0 == versions[0]?["pk"] } == [false, true, true, false])
    #expect(try JSONValue(parsing: Array(table.request.utf8))["GlobalSecondaryIndexes"]?.elements?.count == 2)
  }

  @Test func workThatWasNotAllDoneIsAnError() {
    func shortfall(_ method: String, _ body: String) -> String? {
      DynamoWire.shortfall(of: ByteBuffer(string: body), to: method)?.type
    }
    let item = String(decoding: DynamoBody.item(KeySpace.key(1), ComparisonSource.value(1)), as: UTF8.self)
    #expect(shortfall("GetItem", "{}") == "missing")
    #expect(shortfall("GetItem", #"{"Item":\#(item)}"#) == nil)
    #expect(shortfall("BatchWriteItem", #"{"UnprocessedItems":{}}"#) == nil)
    #expect(shortfall("BatchWriteItem", #"{"UnprocessedItems":{"t":[{"PutRequest":\#(item)}]}}"#) == "unprocessed")
    #expect(shortfall("Query", #"{"Items":[\#(item)],"Count":100,"ScannedCount":100}"#) == nil)
    #expect(shortfall("Query", #"{"Items":[\#(item)],"Count":99,"ScannedCount":100}"#) == "missing")
  }

  @Test func aTargetIsMissedByLatencyOrByAFailure() {
    #expect(LatencyTables.verdict(p99Ms: 9.9, 0, targetMs: 10) == "10 ms: met")
    #expect(LatencyTables.verdict(p99Ms: 10, 0, targetMs: 10) == "10 ms: missed")
    #expect(LatencyTables.verdict(p99Ms: 1, 1, targetMs: 10) == "10 ms: missed")
  }

  @Test func memoryIsReadInKibibytes() {
    let memory = ProcessMemory(status: "Name:\tn1\nVmHWM:\t    30 kB\nVmRSS:\t    20 kB\nRssAnon:\t    10 kB\n")
    #expect(memory == ProcessMemory(residentBytes: 20 << 10, anonymousBytes: 10 << 10, peakBytes: 30 << 10))
  }
}
