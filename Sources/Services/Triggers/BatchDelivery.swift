internal import Client
internal import Items
internal import Logging
internal import OS
internal import Streams

/// Brings one batch to its end: each record has succeeded or is kept as failed, and the checkpoint is behind it.
struct BatchDelivery {
  private let trigger: Trigger
  private let stream: String
  private let shard: String
  private var records: ArraySlice<EventRecord>
  /// Calls that ran and failed.
  private var failures: Int = 0
  private var lastID: String = ""
  private var lastError: JSONValue?

  static func run(_ records: ArraySlice<EventRecord>, of shard: String, in stream: String, _ trigger: Trigger)
    async throws
  {
    var delivery: BatchDelivery = BatchDelivery(trigger: trigger, stream: stream, shard: shard, records: records)
    try await delivery.run()
  }

  private mutating func run() async throws {
    var pauseMs: Int = TriggerLimits.firstRetryMs
    for _ in 0..<trigger.plan.callsMax {
      try Task.checkCancellation()
      try await giveUpOldRecords()
      if records.isEmpty { return }
      let count: Int = records.count
      try await call()
      if records.isEmpty { return }
      // The function's coordinator may have died. A call of our own then moves both to another.
      if trigger.service.client.endpoints.count > 1 { _ = try? await trigger.service.stream(of: trigger.plan.table) }
      if failures > 0, trigger.plan.bisects, count > 1 { return try await split(isCut: records.count < count) }
      if failures > trigger.plan.retriesMax ?? .max { return try await giveUp(records, "RetryAttemptsExhausted") }
      await trigger.folder.noteRepeat(in: shard)
      try await TaskTimer.sleep(for: .milliseconds(pauseMs))
      pauseMs = min(2 * pauseMs, TriggerLimits.retryMsMax)
    }
    throw TriggerError("a batch failed \(trigger.plan.callsMax) times in a row")
  }

  private mutating func call() async throws {
    lastID = LambdaEvent.requestID()
    switch await trigger.function.call(LambdaEvent.payload(of: records), id: lastID) {
    case .unreachable(let reason): log(.warning, "the function cannot be called", ["reason": "\(reason)"])
    case .failed(let reason, let detail): noteFailure(reason, detail)
    case .answered(let answer):
      let failed: Int? = trigger.firstFailure(in: answer, among: records.map(\.sequence))
      if failed == nil { log(.info, "a batch succeeded") } else { noteFailure("the answer reports failures", answer) }
      try await pass(records.prefix(failed ?? records.count))
    }
  }

  /// Each part has all its retries.
  ///
  /// - Parameter isCut: the function's answer has divided the batch already.
  private func split(isCut: Bool) async throws {
    let middle: Int = isCut ? 0 : records.count / 2
    try await Self.run(records.prefix(middle), of: shard, in: stream, trigger)
    try await Self.run(records.dropFirst(middle), of: shard, in: stream, trigger)
  }

  private mutating func noteFailure(_ reason: String, _ detail: [UInt8]) {
    failures += 1
    let said: String = String(decoding: detail.prefix(TriggerLimits.errorBytesMax), as: UTF8.self)
    lastError = JSONValue(fields: [
      "functionError": .text("Unhandled"), "reason": .text(reason), "answer": .text(said),
    ])
    log(.warning, "a batch failed", ["reason": "\(reason)", "attempt": "\(failures)"])
  }

  /// Moves the checkpoint behind the first records.
  private mutating func pass(_ first: ArraySlice<EventRecord>) async throws {
    guard let position: String = first.last?.sequence else { return }
    try await trigger.folder.change { [shard] in $0.shards[shard, default: .init()].position = position }
    records = records.dropFirst(first.count)
  }

  private mutating func giveUpOldRecords() async throws {
    guard let ageMs: Int = trigger.plan.recordAgeMsMax else { return }
    try await giveUp(records.prefix { $0.createdMs < EpochTime.nowMs - ageMs }, "RecordAgeExceeded")
  }

  /// The document follows the one that Lambda sends to a destination for failures.
  private mutating func giveUp(_ lost: ArraySlice<EventRecord>, _ condition: String) async throws {
    guard let first: EventRecord = lost.first, let last: EventRecord = lost.last else { return }
    let context: JSONValue = JSONValue(fields: [
      "requestId": .text(lastID), "condition": .text(condition),
      "functionArn": .text(trigger.plan.functionARN(in: trigger.service.client.region)),
      "approximateInvokeCount": .integer(failures),
    ])
    let batch: JSONValue = JSONValue(fields: [
      "streamArn": .text(stream), "shardId": .text(shard),
      "startSequenceNumber": .text(first.sequence), "endSequenceNumber": .text(last.sequence),
      "batchSize": .integer(lost.count),
    ])
    let document: JSONValue = JSONValue(fields: [
      "version": .text("1.0"), "timestamp": .text(EpochTime.text(ms: EpochTime.nowMs)),
      "requestContext": context, "responseContext": lastError, "DDBStreamBatchInfo": batch,
      "payload": .string(LambdaEvent.payload(of: lost)),
    ])
    let file: String = try await trigger.folder.keep(document, on: .failed)
    log(.error, "records were given up", ["records": "\(lost.count)", "condition": "\(condition)", "file": "\(file)"])
    try await pass(lost)
  }

  private func log(_ level: Logger.Level, _ message: Logger.Message, _ more: Logger.Metadata = [:]) {
    let common: Logger.Metadata = ["shard": "\(shard)", "records": "\(records.count)", "request": "\(lastID)"]
    trigger.logger.log(level: level, message, metadata: common.merging(more) { _, new in new })
  }
}
