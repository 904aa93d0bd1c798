internal import Items
internal import Logging
internal import OS
internal import Streams

/// Reads the shards of one stream from their checkpoints, and cuts their records into batches.
struct TriggerShards: ShardConsumer {
  let trigger: Trigger
  let stream: String

  func unfinished(among shards: [StreamShard]) async throws -> [String] {
    let listed: Set<String> = Set(shards.map(\.id))
    let known: [String: TriggerCheckpoints.Shard] = await trigger.folder.checkpoints.shards
    // A stream that is not found may be back in a moment. If the table has a new one, the trigger moves on to that.
    guard !listed.isEmpty else { return [] }
    for (id, shard) in known where !listed.contains(id) && !shard.isFinished {
      try await trigger.recordGap("a shard disappeared before it was fully read", shard: id)
    }
    try await trigger.folder.change { checkpoints in
      checkpoints.shards = checkpoints.shards.filter { listed.contains($0.key) }
      for shard in shards where checkpoints.shards[shard.id] == nil {
        // What was trimmed before the first start is no gap.
        let birth = known.isEmpty ? nil : shard.birth
        let parentMs = shard.parent.flatMap { checkpoints.shards[$0]?.unreadSinceMs }
        checkpoints.shards[shard.id] = .init(position: birth, unreadSinceMs: birth == nil ? EpochTime.nowMs : parentMs)
      }
    }
    return shards.map(\.id).filter { known[$0]?.isFinished != true }
  }

  func read(_ shard: String) async throws {
    do {
      try await readToEnd(shard)
      try await trigger.folder.change { $0.shards[shard]?.isFinished = true }
    } catch let failure as StreamsFailure {
      trigger.logger.warning("a shard cannot be read", metadata: ["shard": "\(shard)", "reason": "\(failure)"])
    }
  }

  /// Of the oldest shard that has one. False if none has.
  func deliverNextPage() async throws -> Bool {
    for shard in try await trigger.service.api.shards(of: stream).map(\.id) {
      let position = await trigger.folder.checkpoints.shards[shard]?.position
      var reader = ShardReader(trigger.service, stream: stream, shard: shard, after: position, logger: trigger.logger)
      guard case .records(let records) = try await reader.next(), !records.isEmpty else { continue }
      var waiting = records.map { EventRecord($0, stream: stream) }
      try await deliver(&waiting, of: shard, isDue: true)
      return true
    }
    return false
  }

  private func readToEnd(_ shard: String) async throws {
    if await trigger.folder.checkpoints.shards[shard]?.position == nil {
      try await checkAge(of: shard)
      try await store(trigger.service.api.origin(of: shard, in: stream), of: shard)
    }
    let start: TriggerCheckpoints = await trigger.folder.checkpoints
    var reader: ShardReader = ShardReader(
      trigger.service, stream: stream, shard: shard, after: start.shards[shard]?.position, logger: trigger.logger)
    var waiting: [EventRecord] = []
    var due: ContinuousClock.Instant = .now
    while true {
      let askedMs = EpochTime.nowMs
      switch try await reader.next() {
      case .end: return try await deliver(&waiting, of: shard, isDue: true)
      case .gap: try await trigger.recordGap("the stream dropped records that were not read", shard: shard)
      case .records(let records):
        if waiting.isEmpty {
          due = .now + .milliseconds(trigger.plan.batchWindowMs)
          // It is no gap if skipped records are trimmed later.
          try await store(records.prefix { $0.createdMs < start.notBeforeMs }.last?.sequence, of: shard)
          try await store(unreadSinceMs: records.first?.createdMs ?? askedMs, of: shard)
        }
        waiting += records.filter { $0.createdMs >= start.notBeforeMs }.map { EventRecord($0, stream: stream) }
        try await deliver(&waiting, of: shard, isDue: .now >= due)
      }
    }
  }

  /// A service reports dropped records only to a reader with a position. Without one, their age must tell.
  private func checkAge(of shard: String) async throws {
    guard let sinceMs = await trigger.folder.checkpoints.shards[shard]?.unreadSinceMs,
      sinceMs < EpochTime.nowMs - TriggerLimits.retentionMs
    else { return }
    try await trigger.recordGap("a shard was not read for longer than a stream keeps records", shard: shard)
    try await store(unreadSinceMs: EpochTime.nowMs, of: shard)
  }

  private func store(unreadSinceMs: Int, of shard: String) async throws {
    let roundedMs = unreadSinceMs - unreadSinceMs % TriggerLimits.checkpointStepMs
    try await trigger.folder.change { $0.shards[shard]?.unreadSinceMs = roundedMs }
  }

  private func store(_ position: String?, of shard: String) async throws {
    guard let position else { return }
    try await trigger.folder.change { $0.shards[shard] = .init(position: position) }
  }

  /// Until the window has passed, only full batches go.
  private func deliver(_ waiting: inout [EventRecord], of shard: String, isDue: Bool) async throws {
    while !waiting.isEmpty {
      let batch: ArraySlice<EventRecord> = LambdaEvent.batch(of: waiting, size: trigger.plan.batchSize)
      guard isDue || batch.count < waiting.count || batch.count == trigger.plan.batchSize else { return }
      try await BatchDelivery.run(batch, of: shard, in: stream, trigger)
      waiting.removeFirst(batch.count)
    }
  }
}
