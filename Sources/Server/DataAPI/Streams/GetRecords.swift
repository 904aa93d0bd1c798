internal import Coordinator
internal import Environment
internal import Items
internal import Messages

/// A page of a stream's shard, and the place behind it.
enum GetRecords {
  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request = try StreamRequest.parse(body)
    var violations = Violations()
    violations.require(request.iterator != nil, at: "shardIterator")
    violations.checkLength(request.iterator, at: "shardIterator", min: 1, max: ShardIterator.lengthMax)
    violations.check(request.limit, at: "limit", min: 1, max: Int(StreamRead.recordsMax))
    try violations.throwIfAny()
    guard let iterator = ShardIterator(request.iterator ?? "") else { throw .validation("Invalid ShardIterator") }
    guard exchange.service.clock.wallTimeMs < iterator.issuedAtMs + ShardIterator.lifeMs else {
      throw APIError(.expiredIterator, "The provided iterator exceeds the maximum age allowed.")
    }
    let limit = request.limit.map { UInt32($0) } ?? StreamRead.recordsMax
    exchange.withStream(iterator.arn) { stream in
      func read(after empty: StreamPage?, left: Int) {
        let start: StreamRead.Start = empty.map { .after($0.through) } ?? iterator.start
        exchange.read(stream, on: iterator.shard, from: start, recordsMax: limit, iterator.arn) { page in
          if let empty, page.isTrimmed || page.span == nil || page.through <= empty.through {
            return answer(empty, stream, iterator, exchange)
          }
          guard page.endsEarlyWithoutRecords, left > 1 else { return answer(page, stream, iterator, exchange) }
          read(after: page, left: left - 1)
        }
      }
      exchange.whenKnown(iterator.shard) { read(after: nil, left: readsMax) }
    }
  }

  /// A shard's feed also holds copies for indexes and regions, which no stream shows. Readers take empty pages for the end of
  /// a shard, so one request reads past such copies, in so many steps at most.
  private static let readsMax: Int = 256

  private static func answer(
    _ page: StreamPage, _ stream: KnownStream, _ iterator: ShardIterator, _ exchange: Exchange
  ) {
    guard !page.isTrimmed else { return exchange.fail(.trimmed) }
    if page.span == nil, iterator.start != .horizon { return exchange.fail(.trimmed) }
    exchange.findEnd(page, of: iterator.shard, in: stream) { isLast in
      var next = iterator
      next.issuedAtMs = exchange.service.clock.wallTimeMs
      if page.span != nil { next.start = .after(page.through) }
      write(page, of: iterator.shard, stream, next: isLast ? nil : next, exchange)
    }
  }

  private static func write(
    _ page: StreamPage, of shard: ShardID, _ stream: KnownStream, next: ShardIterator?, _ exchange: Exchange
  ) {
    var writer = JSONWriter(capacity: 512 + page.records.reduce(0) { $0 + 512 + 2 * $1.bytes })
    let records = StreamRecordWriter(
      stream: stream, shard: shard, numbers: SequenceText(of: shard, in: exchange.shardMap),
      region: exchange.service.region)
    exchange.warden?.noteReturned(page.records.map { EncodedItem(records.keys(of: $0)) }, of: stream.handle)
    writer.beginObject()
    writer.key("Records")
    writer.beginArray()
    for record in page.records { records.write(record, to: &writer) }
    writer.endArray()
    if let next { writer.member("NextShardIterator", next.text) }
    writer.endObject()
    exchange.succeed(writer.bytes)
  }
}

extension StreamPage {
  fileprivate var endsEarlyWithoutRecords: Bool {
    guard let span, records.isEmpty, !isTrimmed else { return false }
    return through < span.until ?? span.end
  }
}

extension StreamRecord {
  fileprivate var bytes: Int { (old?.bytes.count ?? 0) + (new?.bytes.count ?? 0) }
}
