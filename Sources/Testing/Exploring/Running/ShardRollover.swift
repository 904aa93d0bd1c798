internal import Items

/// Lets one stream shard seem to close, and a child follow it. The cluster's shard stays open, and serves both. Pure.
struct ShardRollover {
  private struct Cut {
    var parent: String
    /// The sequence number of the child's first record.
    var first: String

    var child: String { parent.dropLast(8) + "ffffffff" }

    func isOfChild(_ sequence: JSONValue?) -> Bool {
      sequence?.text.flatMap { UInt128($0) } ?? 0 >= UInt128(first) ?? 0
    }

    var parentEnd: String {
      let digits = String((UInt128(first) ?? 1) - 1)
      return String(repeating: "0", count: max(0, first.count - digits.count)) + digits
    }
  }

  /// Ends each iterator of the child.
  private static let mark = "|child"

  private var cut: Cut?
  /// The shard of each iterator that the cluster gave out.
  private var shards: [String: String] = [:]
  /// A record of the child has been delivered.
  private(set) var isChildRead = false

  var hasClosed: Bool { cut != nil }

  mutating func close(_ shard: String, beforeLastOf records: [JSONValue]) {
    guard cut == nil, let first = records.last?["dynamodb"]?["SequenceNumber"]?.text else { return }
    cut = Cut(parent: shard, first: first)
  }

  /// What the cluster gets in place of the application's request.
  func translated(_ request: JSONValue) -> JSONValue {
    guard let cut else { return request }
    if let iterator = request["ShardIterator"]?.text, iterator.hasSuffix(Self.mark) {
      return request.setting(["ShardIterator": .text(String(iterator.dropLast(Self.mark.count)))])
    }
    if let filter = request["ShardFilter"], filter["ShardId"]?.text == cut.child {
      return request.setting(["ShardFilter": filter.setting(["ShardId": .text(cut.parent)])])
    }
    guard request["ShardId"]?.text == cut.child else { return request }
    let real = request.setting(["ShardId": .text(cut.parent)])
    if request["ShardIteratorType"]?.text == "LATEST" || cut.isOfChild(request["SequenceNumber"]) { return real }
    return real.setting(["ShardIteratorType": .text("AT_SEQUENCE_NUMBER"), "SequenceNumber": .text(cut.first)])
  }

  /// What the application gets in place of the cluster's answer to its request.
  ///
  /// - Parameter closes: the shard closes now, and the last record of this answer is the child's first.
  mutating func translated(_ answer: JSONValue, to request: JSONValue, closes: Bool) -> JSONValue {
    if let description = answer["StreamDescription"] {
      return answer.setting(["StreamDescription": described(description, request)])
    }
    let (iterator, records) = (request["ShardIterator"]?.text, answer["Records"]?.elements ?? [])
    if request["ShardId"]?.text == cut?.child && cut != nil || iterator?.hasSuffix(Self.mark) == true {
      isChildRead = isChildRead || !records.isEmpty
      func marked(_ name: String) -> JSONValue? { answer.member(name)?.text.map { .text($0 + Self.mark) } }
      return answer.setting([
        "ShardIterator": marked("ShardIterator"), "NextShardIterator": marked("NextShardIterator"),
      ])
    }
    guard let shard = request["ShardId"]?.text ?? iterator.flatMap({ shards[$0] }) else { return answer }
    if let next = (answer["ShardIterator"] ?? answer["NextShardIterator"])?.text { shards[next] = shard }
    if closes { close(shard, beforeLastOf: records) }
    guard let cut, shard == cut.parent, iterator != nil else { return answer }
    let own = records.filter { !cut.isOfChild($0["dynamodb"]?["SequenceNumber"]) }
    return own.count == records.count && !own.isEmpty ? answer : .members(["Records": .array(own)])
  }

  private func described(_ stream: JSONValue, _ request: JSONValue) -> JSONValue {
    guard let cut else { return stream }
    let child = JSONValue.members([
      "ShardId": .text(cut.child), "ParentShardId": .text(cut.parent),
      "SequenceNumberRange": .members(["StartingSequenceNumber": .text(cut.first)]),
    ])
    let asksForChild = (request["ShardFilter"]?["ShardId"] ?? request["ExclusiveStartShardId"])?.text == cut.parent
    let shards = (stream["Shards"]?.elements ?? []).flatMap { shard -> [JSONValue] in
      guard shard["ShardId"]?.text == cut.parent else { return [shard] }
      let range = shard["SequenceNumberRange"]?.setting(["EndingSequenceNumber": .text(cut.parentEnd)])
      return [shard.setting(["SequenceNumberRange": range]), child]
    }
    return stream.setting(["Shards": .array((asksForChild ? [child] : []) + shards)])
  }
}
