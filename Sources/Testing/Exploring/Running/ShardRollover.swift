internal import Items

/// Lets one stream shard seem to close, and one or two children follow it. The cluster's shard serves them all. Pure.
struct ShardRollover {
  private struct Cut {
    var parent: String
    /// The sequence number of the children's first record.
    var first: String
    var children: [String]

    func isOfChild(_ sequence: JSONValue?) -> Bool {
      sequence?.text.flatMap { UInt128($0) } ?? 0 >= UInt128(first) ?? 0
    }

    var parentEnd: String {
      let digits = String((UInt128(first) ?? 1) - 1)
      return String(repeating: "0", count: max(0, first.count - digits.count)) + digits
    }
  }

  private let childCount: Int
  private var cut: Cut?
  /// The shard of each iterator that the cluster gave out.
  private var shards: [String: String] = [:]
  /// The child of each item, by its key. New items take turns, so that both children get some.
  private var owners: [[UInt8]: String] = [:]
  /// The children of which a record has been delivered.
  private var read: Set<String> = []

  init(children: Int = 1) { childCount = children }

  var hasClosed: Bool { cut != nil }
  /// Each child with records has delivered one.
  var isChildRead: Bool { hasClosed && read.isSuperset(of: owners.values) }

  /// Leaves one record for each child.
  mutating func close(_ shard: String, beforeLastOf records: [JSONValue]) {
    let rest = records.suffix(childCount)
    guard cut == nil, let first = rest.first?["dynamodb"]?["SequenceNumber"]?.text else { return }
    cut = Cut(
      parent: shard, first: first, children: ["fffffffe", "ffffffff"].suffix(childCount).map { shard.dropLast(8) + $0 })
    for record in rest { _ = owner(of: record) }
  }

  private mutating func owner(of record: JSONValue) -> String? {
    let key = record["dynamodb"]?["Keys"]?.serialized ?? []
    if owners[key] == nil { owners[key] = cut?.children[(owners.count + 1) % childCount] }
    return owners[key]
  }

  /// The child that a request names. Its id also ends each of its iterators.
  private func child(in request: JSONValue) -> String? {
    cut?.children.first { (request["ShardId"] ?? request["ShardIterator"])?.text?.hasSuffix($0) == true }
  }

  /// The next request for the cluster, if its answer holds only records of the sibling.
  mutating func request(skipping answer: JSONValue, to request: JSONValue) -> JSONValue? {
    guard let child = child(in: request), let records = answer["Records"]?.elements, !records.isEmpty,
      records.allSatisfy({ owner(of: $0) != child })
    else { return nil }
    return answer["NextShardIterator"].map { request.setting(["ShardIterator": $0]) }
  }

  /// What the cluster gets in place of the application's request.
  func translated(_ request: JSONValue) -> JSONValue {
    guard let cut else { return request }
    if let iterator = request["ShardIterator"]?.text, let child = child(in: request) {
      return request.setting(["ShardIterator": .text(String(iterator.dropLast(child.count)))])
    }
    if let filter = request["ShardFilter"], child(in: filter) != nil {
      return request.setting(["ShardFilter": filter.setting(["ShardId": .text(cut.parent)])])
    }
    guard child(in: request) != nil else { return request }
    let real = request.setting(["ShardId": .text(cut.parent)])
    if request["ShardIteratorType"]?.text == "LATEST" || cut.isOfChild(request["SequenceNumber"]) { return real }
    return real.setting(["ShardIteratorType": .text("AT_SEQUENCE_NUMBER"), "SequenceNumber": .text(cut.first)])
  }

  /// What the application gets in place of the cluster's answer to its request.
  ///
  /// - Parameter closes: the shard closes now, and the last records of this answer go to the children.
  mutating func translated(_ answer: JSONValue, to request: JSONValue, closes: Bool) -> JSONValue {
    if let description = answer["StreamDescription"] {
      return answer.setting(["StreamDescription": described(description, request)])
    }
    let (iterator, records) = (request["ShardIterator"]?.text, answer["Records"]?.elements ?? [])
    if let child = child(in: request) {
      let own = records.filter { owner(of: $0) == child }
      if !own.isEmpty { read.insert(child) }
      func marked(_ name: String) -> JSONValue? { answer.member(name)?.text.map { .text($0 + child) } }
      return answer.setting([
        "ShardIterator": marked("ShardIterator"), "NextShardIterator": marked("NextShardIterator"),
        "Records": iterator == nil ? nil : .array(own),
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
    let children = cut.children.map {
      JSONValue.members([
        "ShardId": .text($0), "ParentShardId": .text(cut.parent),
        "SequenceNumberRange": .members(["StartingSequenceNumber": .text(cut.first)]),
      ])
    }
    let asksForChild = (request["ShardFilter"]?["ShardId"] ?? request["ExclusiveStartShardId"])?.text == cut.parent
    let shards = (stream["Shards"]?.elements ?? []).flatMap { shard -> [JSONValue] in
      guard shard["ShardId"]?.text == cut.parent else { return [shard] }
      let range = shard["SequenceNumberRange"]?.setting(["EndingSequenceNumber": .text(cut.parentEnd)])
      return [shard.setting(["SequenceNumberRange": range])] + children
    }
    return stream.setting(["Shards": .array((asksForChild ? children : []) + shards)])
  }
}
