internal import Client
package import Items
package import Logging
internal import OS

/// A stream record as the service sent it.
package struct ShardRecord: Sendable {
  package let json: JSONValue
  package let sequence: String
  /// The service rounds it down to a second.
  package let createdMs: Int

  fileprivate init(_ json: JSONValue) throws {
    guard let sequence: String = json["dynamodb"]?["SequenceNumber"]?.text else {
      throw StreamsFailure.transient("a stream record has no sequence number")
    }
    self.json = json
    self.sequence = sequence
    let seconds: Double? = json["dynamodb"]?["ApproximateCreationDateTime"]?.double
    createdMs = seconds.flatMap(EpochTime.ms(seconds:)) ?? EpochTime.nowMs
  }
}

/// Reads one shard page by page, at the pace that the service allows.
package struct ShardReader: Sendable {
  package enum Page: Sendable {
    /// May be empty.
    case records([ShardRecord])
    /// Records were lost. Reading goes on at the oldest one that is left.
    case gap
    /// The shard is closed, and all its records were read.
    case end
  }

  /// Empty pages may precede records. So many in a row count as the end of what an open shard has.
  package static let emptyPagesAtEnd = PollPace.amazon.emptyPagesAtEnd

  private static let idleMsMax: Int = 200
  private static let retryMsMax: Int = 1_000

  private let service: ServiceConnection
  private let names: JSONValue
  private let logger: Logger
  private var position: String?
  private var iterator: String?
  /// Only the iterator knows the place: it was taken at the end, and no record has come since.
  private var isUnanchored: Bool = false
  private var isAtEnd: Bool = false
  private var pace: PollPace
  private var waitMs: Int = 0

  /// - Parameter position: the sequence number of the last record that is not wanted; nil: all are.
  package init(_ service: ServiceConnection, stream: String, shard: String, after position: String?, logger: Logger) {
    self.service = service
    self.position = position
    self.logger = logger
    names = JSONValue(fields: ["StreamArn": .text(stream), "ShardId": .text(shard)])
    pace = service.isAmazon ? .amazon : PollPace()
    if !service.isAmazon { pace.idleMsMax = Self.idleMsMax }
  }

  /// Skips all records that exist now.
  package mutating func skipToLatest() async throws {
    position = nil
    iterator = try await newIterator("LATEST")
    isUnanchored = true
  }

  /// Drops the wait before the next page, unless the service limits how often a shard is read.
  package mutating func hurry() {
    if !service.isAmazon { waitMs = 0 }
  }

  /// Waits for a service that is away. Throws if the service refuses, or the task is cancelled.
  package mutating func next() async throws -> Page {
    var failures: Int = 0
    var backoff = ThrottleBackoff()
    while !isAtEnd {
      try await TaskTimer.sleep(for: .milliseconds(waitMs))
      do {
        return .records(try await look())
      } catch let failure as StreamsFailure where backoff.excuses(failure) {
        waitMs = backoff.nextWaitMs()
      } catch let failure as StreamsFailure {
        failures += 1
        waitMs = failure.isThrottling ? backoff.nextWaitMs() : min(Self.retryMsMax, 50 * failures)
        if try hasLostRecords(after: failure) { return .gap }
        if failures == 2 { logger.warning("waiting to retry a shard", metadata: ["reason": "\(failure)"]) }
      }
    }
    return .end
  }

  private mutating func look() async throws -> [ShardRecord] {
    if iterator == nil { iterator = try await newIterator(position == nil ? "TRIM_HORIZON" : "AFTER_SEQUENCE_NUMBER") }
    let request: JSONValue = JSONValue(fields: ["ShardIterator": iterator.map { JSONValue.text($0) }])
    let answer: JSONValue = try await service.call("GetRecords", of: .streams, request)
    let records: [ShardRecord] = try (answer["Records"]?.elements ?? []).map { try ShardRecord($0) }
    if let last: ShardRecord = records.last { (position, isUnanchored) = (last.sequence, false) }
    iterator = answer["NextShardIterator"]?.text
    isAtEnd = iterator == nil
    waitMs = pace.waitMs(after: records.count)
    return records
  }

  private mutating func hasLostRecords(after failure: StreamsFailure) throws -> Bool {
    let isLost: Bool
    switch failure {
    case .refused: throw failure
    case .transient, .throttled: return false
    case .expiredIterator: isLost = isUnanchored
    case .trimmed: isLost = position != nil || iterator != nil
    }
    iterator = nil
    if isLost { (position, isUnanchored) = (nil, false) }
    return isLost
  }

  private func newIterator(_ type: String) async throws -> String {
    let request: JSONValue = names.setting([
      "ShardIteratorType": .text(type), "SequenceNumber": position.map { JSONValue.text($0) },
    ])
    let answer: JSONValue = try await service.call("GetShardIterator", of: .streams, request)
    guard let iterator: String = answer["ShardIterator"]?.text else {
      throw StreamsFailure.transient("the answer to GetShardIterator has no iterator")
    }
    return iterator
  }
}
