import Client
import Items
import Synchronization

@testable import Dates
@testable import Streams

/// A table and its stream as the documentation describes the service, awkward cases included: pages of shards, empty
/// portions before records, iterators and credentials that expire, throttled calls, shards that close.
///
/// Sources: "DynamoDB Streams low-level API", `GetRecords`, `GetShardIterator`, `DescribeStream` and "Error handling with
/// DynamoDB" in Amazon's documentation.
final class AmazonService: Sendable {
  struct Behaviour: Sendable {
    /// Empty pages before each portion with records, and after the last one before a shard's end is told.
    var emptyPortions = 3
    var portionRecords = 10
    /// Every n-th call of a kind; 0: none.
    var throttledEvery = 0
    var expiredIteratorEvery = 0
    /// Of all readers together.
    var readsPerSecondMax = Int.max
    /// Access keys that are good, each with its token; empty: everybody is served.
    var keys: [String: String?] = [:]
  }

  struct Failure: Error {
    var status = 400
    var code: String
  }

  private static let shardsPerPage = 2
  /// Real numbers have 21 digits and more.
  private static let sequencePrefix = "495000000"

  let table: FakeStreams
  let behaviour = Mutex(Behaviour())
  private let calls = Mutex<[String: Int]>([:])
  private let recentReads = Mutex<[ContinuousClock.Instant]>([])
  private let refusals = Mutex<[String: Int]>([:])

  init(_ table: FakeStreams) { self.table = table }

  /// How often each error was answered.
  var refused: [String: Int] { refusals.withLock { $0 } }

  func answer(
    target: String, at family: APIFamily, body: [UInt8], authorization: String, token: String?
  ) -> (status: Int, body: [UInt8]) {
    do {
      let request = try JSONValue(parsing: body)
      try check(authorization, token)
      let parts = target.split(separator: ".").map(String.init)
      guard parts.count == 2, parts[0] == family.rawValue else { throw Failure(code: "UnknownOperationException") }
      try throttle(parts[1])
      return (200, try answer(parts[1], request))
    } catch let failure as Failure {
      refusals.withLock { $0[failure.code, default: 0] += 1 }
      return (
        failure.status, Array(#"{"__type":"com.amazonaws.dynamodb.v20120810#\#(failure.code)","message":""}"#.utf8)
      )
    } catch {
      return (400, Array(#"{"__type":"com.amazon.coral.service#SerializationException"}"#.utf8))
    }
  }

  private func check(_ authorization: String, _ token: String?) throws {
    let keys = behaviour.withLock { $0.keys }
    guard !keys.isEmpty else { return }
    let key = authorization.split(separator: "Credential=").last?.prefix { $0 != "/" } ?? ""
    guard let expected = keys[String(key)], expected == token else { throw Failure(code: "ExpiredTokenException") }
  }

  private func throttle(_ operation: String) throws {
    let call = calls.withLock { calls in
      calls[operation, default: 0] += 1
      return calls[operation]!
    }
    let behaviour = behaviour.withLock { $0 }
    if behaviour.throttledEvery > 0, call % behaviour.throttledEvery == 0 {
      throw Failure(code: operation == "GetRecords" ? "LimitExceededException" : "ThrottlingException")
    }
    if operation == "GetRecords", behaviour.expiredIteratorEvery > 0, call % behaviour.expiredIteratorEvery == 0 {
      throw Failure(code: "ExpiredIteratorException")
    }
  }

  private func countRead(limit: Int) throws {
    try recentReads.withLock { reads in
      reads.removeAll { .now - $0 >= .seconds(1) }
      guard reads.count < limit else { throw Failure(code: "LimitExceededException") }
      reads.append(.now)
    }
  }

  private func answer(_ operation: String, _ request: JSONValue) throws -> [UInt8] {
    switch operation {
    case "DescribeTable": description()
    case "DescribeStream": try shards(after: request["ExclusiveStartShardId"]?.text)
    case "GetShardIterator": try iterator(request)
    case "GetRecords": try records(request)
    case "Scan": try scan(request)
    default: throw Failure(code: "UnknownOperationException")
    }
  }

  // MARK: Tables

  private func description() -> [UInt8] {
    let (identity, stream) = table.state.withLock { ($0.identity, $0.stream) }
    return Array(
      """
      {"Table":{"TableName":"\(TestBench.table)","TableArn":"\(identity)","LatestStreamArn":"\(stream)","KeySchema":[\
      {"AttributeName":"PK","KeyType":"HASH"},{"AttributeName":"SK","KeyType":"RANGE"}],\
      "StreamSpecification":{"StreamEnabled":true,"StreamViewType":"NEW_AND_OLD_IMAGES"}}}
      """.utf8)
  }

  private func scan(_ request: JSONValue) throws -> [UInt8] {
    guard let segments = request["TotalSegments"]?.integer,
      let segment = request["Segment"]?.integer
    else { throw Failure(code: "ValidationException") }
    let page = table.page(
      segment: segment, of: segments, after: request["ExclusiveStartKey"]?["PK"]?["S"]?.text ?? "",
      limit: request["Limit"]?.integer ?? 1_000)
    var writer = JSONWriter()
    writer.beginObject()
    writer.key("Items")
    writer.beginArray()
    for item in page.items { writer.item(item) }
    writer.endArray()
    if let key = page.nextKey {
      writer.key("LastEvaluatedKey")
      writer.rawValue(Array(#"{"PK":{"S":"\#(String(decoding: key, as: UTF8.self))"}}"#.utf8))
    }
    writer.endObject()
    return writer.bytes
  }

  // MARK: Streams

  private func shards(after start: String?) throws -> [UInt8] {
    // Children first: the order of shards says nothing.
    let known = Array(table.state.withLock { state in state.shards.filter { $0.stream == state.stream } }.reversed())
    let first = start.map { start in known.firstIndex { $0.id == start }! + 1 } ?? 0
    let page = known[first...].prefix(Self.shardsPerPage)
    let shards = page.map { shard in
      #"{"ShardId":"\#(shard.id)"\#(shard.parent.map { #","ParentShardId":"\#($0)""# } ?? "")}"#
    }.joined(separator: ",")
    let last = page.endIndex < known.endIndex ? #","LastEvaluatedShardId":"\#(page.last!.id)""# : ""
    return Array(#"{"StreamDescription":{"StreamStatus":"ENABLED","Shards":[\#(shards)]\#(last)}}"#.utf8)
  }

  private func iterator(_ request: JSONValue) throws -> [UInt8] {
    let empty = behaviour.withLock { $0.emptyPortions }
    let (id, type) = (request["ShardId"]?.text, request["ShardIteratorType"]?.text)
    let after = request["SequenceNumber"]?.text.map { String($0.dropFirst(Self.sequencePrefix.count)) }
    let text = try table.state.withLock { state -> String in
      guard let shard = state.shards.first(where: { $0.id == id }) else {
        throw Failure(code: "ResourceNotFoundException")
      }
      switch type {
      case "TRIM_HORIZON": return "\(shard.id) \(shard.trimmed) \(empty)"
      case "LATEST": return "\(shard.id) \(shard.records.count) 0"
      default:
        guard let after, let sequence = SequenceNumber(after) else { throw Failure(code: "ValidationException") }
        let index = shard.records.firstIndex { $0.sequence > sequence } ?? shard.records.count
        guard index >= shard.trimmed else { throw Failure(code: "TrimmedDataAccessException") }
        return "\(shard.id) \(index) \(empty)"
      }
    }
    return Array(#"{"ShardIterator":"\#(text)"}"#.utf8)
  }

  private func records(_ request: JSONValue) throws -> [UInt8] {
    let parts = (request["ShardIterator"]?.text ?? "").split(separator: " ")
    guard parts.count == 3, let start = Int(parts[1]), let empty = Int(parts[2]) else {
      throw Failure(code: "ValidationException")
    }
    let behaviour = behaviour.withLock { $0 }
    try countRead(limit: behaviour.readsPerSecondMax)
    let (records, next) = try table.state.withLock { state -> ([ReceivedRecord], String?) in
      guard let shard = state.shards.first(where: { $0.id == parts[0] }) else {
        throw Failure(code: "ResourceNotFoundException")
      }
      guard start >= shard.trimmed else { throw Failure(code: "TrimmedDataAccessException") }
      if empty > 0 { return ([], "\(shard.id) \(start) \(empty - 1)") }
      let end = min(shard.records.count, start + min(request["Limit"]?.integer ?? 1_000, behaviour.portionRecords))
      let isOver = shard.isClosed && end == shard.records.count
      // The end of a closed shard is told by a page of its own.
      if isOver, end > start {
        return (Array(shard.records[start..<end]), "\(shard.id) \(end) \(behaviour.emptyPortions)")
      }
      return (
        Array(shard.records[start..<end]),
        isOver ? nil : "\(shard.id) \(end) \(end > start ? behaviour.emptyPortions : 0)"
      )
    }
    var writer = JSONWriter()
    writer.beginObject()
    writer.key("Records")
    writer.beginArray()
    for record in records { Self.write(record, to: &writer) }
    writer.endArray()
    if let next {
      writer.key("NextShardIterator")
      writer.string(next)
    }
    writer.endObject()
    return writer.bytes
  }

  private static func write(_ record: ReceivedRecord, to writer: inout JSONWriter) {
    writer.beginObject()
    writer.key("eventName")
    writer.string(record.event.rawValue)
    writer.key("dynamodb")
    writer.beginObject()
    writer.key("SequenceNumber")
    let digits = record.sequence.description
    writer.string(sequencePrefix + String(repeating: "0", count: 12 - digits.count) + digits)
    writer.key("ApproximateCreationDateTime")
    writer.double(Double(record.createdAt.microseconds) / 1e6)
    writer.key("Keys")
    writer.item(record.keys)
    if let image = record.newImage {
      writer.key("NewImage")
      writer.item(image)
    }
    if let image = record.oldImage {
      writer.key("OldImage")
      writer.item(image)
    }
    writer.endObject()
    writer.endObject()
  }
}
