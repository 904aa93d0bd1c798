internal import Client
internal import Items
internal import Streams

/// What the ledger's stream still had when nobody wrote any more, read from its oldest record on.
enum StreamFinding: Sendable, Equatable {
  /// Why it could not be read.
  case unreadable(String)
  /// How many records there were, and the acknowledged rows that none of them is about.
  case read(records: Int, missing: [String], order: CounterOrder = CounterOrder())

  /// - Parameter client: of the region that made the table.
  static func look(at ledger: Ledger, _ client: DynamoClient) async -> StreamFinding {
    let api = HTTPStreams(client: client)
    do {
      guard let stream = try await api.describe(table: Ledger.table).stream else {
        return .unreadable("\(Ledger.table) has no stream: another drill created it without one")
      }
      let shards = try await api.shards(of: stream)
      var (records, rows, order) = (0, Set<String>(), CounterOrder())
      for shard in shards { order.parents[shard.id] = shard.parent }
      for shard in shards.map(\.id).sorted(by: { order.lineage(of: $0).count < order.lineage(of: $1).count }) {
        try await read(stream, shard, api) { change in
          guard let row = change["Keys"]?["id"]?["S"]?.text else { return }
          records += 1
          rows.insert(row)
          guard let value = change["NewImage"]?["n"]?["N"]?.text.flatMap({ Int($0) }) else { return }
          let sequence = change["SequenceNumber"]?.text.flatMap(SequenceNumber.init) ?? .zero
          order.note(.init(value: value, shard: shard, sequence: sequence), of: row)
        }
      }
      order.compare(with: ledger.counters)
      return .read(records: records, missing: ledger.acknowledgedRows.filter { !rows.contains($0) }, order: order)
    } catch {
      return .unreadable("the stream of \(Ledger.table) cannot be read: \(error)")
    }
  }

  private static func read(_ stream: String, _ shard: String, _ api: HTTPStreams, _ take: (JSONValue) -> Void)
    async throws
  {
    var iterator: String? = try await api.iterator(stream, shard, .oldest)
    var emptyPages = 0
    while let place = iterator, emptyPages < ShardReader.emptyPagesAtEnd {
      let page = try await api.call("GetRecords", .streams) { $0.member("ShardIterator", place) }
      let records = page["Records"]?.elements ?? []
      for change in records.compactMap({ $0["dynamodb"] }) { take(change) }
      emptyPages = records.isEmpty ? emptyPages + 1 : 0
      iterator = page["NextShardIterator"]?.text
    }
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
