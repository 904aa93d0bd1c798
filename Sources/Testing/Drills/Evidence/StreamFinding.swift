internal import Client
internal import Items
internal import Streams

/// What the ledger's stream still had when nobody wrote any more, read from its oldest record on.
enum StreamFinding: Sendable, Equatable {
  /// Why it could not be read.
  case unreadable(String)
  /// How many records there were, and the acknowledged rows that none of them is about.
  case read(records: Int, missing: [String])

  /// - Parameter client: of the region that made the table.
  static func look(at ledger: Ledger, _ client: DynamoClient) async -> StreamFinding {
    do {
      let table = try await ask(client, "DescribeTable", of: .tables, ["TableName": .text(Ledger.table)])
      guard let stream = table["Table"]?["LatestStreamArn"] else {
        return .unreadable("\(Ledger.table) has no stream: another drill created it without one")
      }
      var (records, rows): (Int, Set<String>) = (0, [])
      for shard in try await shards(of: stream, client) {
        try await read(stream, shard, client) { row in
          records += 1
          if let row { rows.insert(row) }
        }
      }
      return .read(records: records, missing: ledger.acknowledgedRows.filter { !rows.contains($0) })
    } catch {
      return .unreadable("the stream of \(Ledger.table) cannot be read: \(error)")
    }
  }

  private static func shards(of stream: JSONValue, _ client: DynamoClient) async throws -> [JSONValue] {
    var (shards, last): ([JSONValue], JSONValue?) = ([], nil)
    repeat {
      var request = ["StreamArn": stream]
      request["ExclusiveStartShardId"] = last
      let answer = try await ask(client, "DescribeStream", of: .streams, request)
      shards += (answer["StreamDescription"]?["Shards"]?.elements ?? []).compactMap { $0["ShardId"] }
      last = answer["StreamDescription"]?["LastEvaluatedShardId"]
    } while last != nil
    return shards
  }

  /// - Parameter record: called with the key of each record's row.
  private static func read(
    _ stream: JSONValue, _ shard: JSONValue, _ client: DynamoClient, _ record: (String?) -> Void
  ) async throws {
    let oldest = ["StreamArn": stream, "ShardId": shard, "ShardIteratorType": .text("TRIM_HORIZON")]
    var iterator = try await ask(client, "GetShardIterator", of: .streams, oldest)["ShardIterator"]
    var emptyPages = 0
    while let place = iterator, emptyPages < ShardReader.emptyPagesAtEnd {
      let page = try await ask(client, "GetRecords", of: .streams, ["ShardIterator": place])
      let records = page["Records"]?.elements ?? []
      for one in records { record(one["dynamodb"]?["Keys"]?["id"]?["S"]?.text) }
      emptyPages = records.isEmpty ? emptyPages + 1 : 0
      iterator = page["NextShardIterator"]
    }
  }

  private static func ask(
    _ client: DynamoClient, _ operation: String, of family: APIFamily, _ members: [String: JSONValue]
  ) async throws -> JSONValue {
    let sorted = members.sorted { $0.key < $1.key }
    let request = JSONValue.object(sorted.map { JSONValue.Member(name: Array($0.key.utf8), value: $0.value) })
    var body = JSONWriter()
    body.value(request)
    return try JSONValue(parsing: try await client.call(operation, of: family, body: body.bytes))
  }
}

extension Ledger {
  /// As ``TableRequests/simple(_:)``, with a stream.
  static let streamedTable = Array(
    (#"{"TableName":"\#(table)","BillingMode":"PAY_PER_REQUEST","#
      + #""AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}],"#
      + #""KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],"#
      + #""StreamSpecification":{"StreamEnabled":true,"StreamViewType":"NEW_AND_OLD_IMAGES"}}"#).utf8)
}
