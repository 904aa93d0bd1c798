import Items
import Testing

@testable import Exploring

struct ShardRolloverTests {
  /// One open shard with the records 1 to 6, behind a rollover.
  private struct Stream {
    static let parent = "shardId-00000000000000000001-0123abcd"

    var rollover = ShardRollover()
    var readsUntilClosing: Int

    mutating func call(_ request: KeyValuePairs<String, JSONValue?>) -> JSONValue {
      let sent = JSONValue(fields: request)
      if sent["ShardIterator"] != nil { readsUntilClosing -= 1 }
      return rollover.translated(Self.answer(rollover.translated(sent)), to: sent, closes: readsUntilClosing == 0)
    }

    mutating func shards(_ request: KeyValuePairs<String, JSONValue?> = [:]) -> [JSONValue] {
      call(request)["StreamDescription"]?["Shards"]?.elements ?? []
    }

    /// Reads until the shard ends, or an answer is empty.
    mutating func read(_ shard: JSONValue?, after: Int? = nil, limit: Int = 9) -> (records: [Int], isClosed: Bool) {
      var iterator = call([
        "ShardId": shard?["ShardId"], "SequenceNumber": after.map { .text("\($0)") },
        "ShardIteratorType": .text(after == nil ? "TRIM_HORIZON" : "AFTER_SEQUENCE_NUMBER"),
      ])["ShardIterator"]
      var records: [Int] = []
      while iterator != nil {
        let answer = call(["ShardIterator": iterator, "Limit": .integer(limit)])
        let page = answer["Records"]?.elements ?? []
        records += page.map { Self.number($0["dynamodb"]?["SequenceNumber"]) }
        iterator = answer["NextShardIterator"]
        if page.isEmpty { break }
      }
      return (records, iterator == nil)
    }

    static func number(_ text: JSONValue?) -> Int { text?.text.flatMap { Int($0) } ?? -1 }

    private static func answer(_ request: JSONValue) -> JSONValue {
      if let type = request["ShardIteratorType"]?.text {
        #expect(request["ShardId"]?.text == parent)
        let first = type == "TRIM_HORIZON" ? 1 : number(request["SequenceNumber"]) + (type.hasPrefix("AFTER") ? 1 : 0)
        return .members(["ShardIterator": .text("\(first)")])
      }
      guard let limit = request["Limit"]?.integer else {
        let shard = JSONValue.members(["ShardId": .text(parent), "SequenceNumberRange": .members([:])])
        return .members(["StreamDescription": .members(["Shards": .array(request.fields.isEmpty ? [shard] : [])])])
      }
      let first = number(request["ShardIterator"])
      let page = first..<min(7, first + limit)
      let records = page.map { JSONValue.members(["dynamodb": .members(["SequenceNumber": .text("00\($0)")])]) }
      return .members(["Records": .array(records), "NextShardIterator": .text("\(page.upperBound)")])
    }
  }

  @Test(arguments: 1...3, 1...2) func parentAndChildHoldEachRecordOnce(limit: Int, closingRead: Int) {
    var stream = Stream(readsUntilClosing: closingRead)
    let open = stream.shards()
    let met = stream.read(open.first, limit: limit)
    let cut = limit * closingRead
    #expect(met.records == Array(1..<cut) && met.isClosed && !stream.rollover.isChildRead)

    let shards = stream.shards()
    #expect(shards.map { $0["ParentShardId"]?.text } == [nil, Stream.parent])
    #expect(Stream.number(shards.first?["SequenceNumberRange"]?["EndingSequenceNumber"]) == cut - 1)
    #expect(stream.read(shards.first, limit: limit) == met)
    #expect(stream.read(shards.first, after: cut - 1) == ([], true))
    #expect(stream.read(shards.last, limit: limit) == (Array(cut...6), false))
    #expect(stream.read(shards.last, after: cut) == (Array(cut + 1..<7), false))
    #expect(stream.rollover.isChildRead)
  }

  @Test func onlyTheParentHasAChild() {
    var stream = Stream(readsUntilClosing: 1)
    let open = stream.shards()
    _ = stream.read(open.first)
    let shards = stream.shards()
    let children = shards.map { stream.shards(["ShardFilter": .members(["ShardId": $0["ShardId"] ?? .null])]) }
    #expect(children == [[shards[1]], []])
  }
}
