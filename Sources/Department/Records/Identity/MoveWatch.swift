internal import Client
internal import Items

/// Carries over an attribute that another application adds between the read of an item and its move.
///
/// No condition can rule out an attribute of unknown name, and a transaction returns no items. Only the stream shows what
/// was really deleted.
struct MoveWatch {
  typealias Move = (source: RecordItem, target: RecordItem)

  struct Unconfirmed: Error, CustomStringConvertible {
    let description: String
  }

  private let table: RecordTable
  private var iterators: [String] = []

  /// Begins at the stream's end. Nil if there is no stream with old images, or the service refuses it.
  init?(_ table: RecordTable) async throws {
    self.table = table
    do {
      let facts = try await call("DescribeTable", of: .tables, ["TableName": table.name])["Table"]
      guard facts?["StreamSpecification"]?["StreamViewType"]?.text?.contains("OLD") == true,
        let stream = facts?["LatestStreamArn"]?.text
      else { return nil }
      var last: String?
      repeat {
        let request = ["StreamArn": stream, "ExclusiveStartShardId": last]
        let page = try await call("DescribeStream", request)["StreamDescription"]
        for shard in page?["Shards"]?.elements ?? [] where shard["SequenceNumberRange"]?["EndingSequenceNumber"] == nil
        {
          let end = ["StreamArn": stream, "ShardId": shard["ShardId"]?.text, "ShardIteratorType": "LATEST"]
          if let iterator = try await call("GetShardIterator", end)["ShardIterator"]?.text {
            iterators.append(iterator)
          }
        }
        last = page?["LastEvaluatedShardId"]?.text
      } while last != nil
    } catch let error as CallError where !error.isTransient {
      return nil
    }
  }

  /// Call it after the moves are committed.
  mutating func complete(_ moves: [Move]) async throws {
    var open = moves
    let deadline = ContinuousClock.now + RecordLimits.moveWatchMax
    while let first = open.first {
      guard .now < deadline else {
        throw Unconfirmed(
          description:
            "the stream did not confirm a move; check other applications' writes to \(first.source.patientID)")
      }
      for place in iterators.indices where !open.isEmpty && .now < deadline {
        // A page that fails is read again in the next round.
        try? await readPage(at: place, settling: &open)
      }
      if !open.isEmpty { try await TaskTimer.sleep(for: .milliseconds(250)) }
    }
  }

  private mutating func readPage(at place: Int, settling open: inout [Move]) async throws {
    let page = try await call("GetRecords", ["ShardIterator": iterators[place]])
    for record in page["Records"]?.elements ?? [] where record["eventName"]?.text == "REMOVE" {
      guard let deleted = try record["dynamodb"]?["OldImage"].map(RecordTable.item),
        let found = open.firstIndex(where: { $0.source.key == deleted.key })
      else { continue }
      try await carry(deleted, after: open[found])
      open.remove(at: found)
    }
    iterators[place] = page["NextShardIterator"]?.text ?? iterators[place]
  }

  private func carry(_ deleted: RecordItem, after move: Move) async throws {
    let read = move.source.stored ?? [:]
    let missed = Set(deleted.attributes.keys).union(read.keys).filter { deleted.attributes[$0] != read[$0] }
    guard !missed.isEmpty else { return }
    let target = try await table.get(move.target.key)
    // A value that was written after the move is newer.
    for name in missed where target.exists && target.attributes[name] == move.target.attributes[name] {
      target.attributes[name] = deleted.attributes[name]
    }
    if target.isChanged { try await table.commit([target]) }
  }

  private func call(_ operation: String, of family: APIFamily = .streams, _ members: [String: String?]) async throws
    -> JSONValue
  {
    var request = JSONWriter()
    request.beginObject()
    for case (let name, let text?) in members { request.member(name, text) }
    request.endObject()
    return try JSONValue(parsing: try await table.client.call(operation, of: family, body: request.bytes))
  }
}
