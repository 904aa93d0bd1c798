internal import Client
internal import Logging
internal import PostgreSQL
internal import Streams
internal import Synchronization
internal import Telemetry

/// Reads one shard from its checkpoint on and applies what it reads, for as long as it holds the lease.
struct ShardWorker: Sendable {
  enum End: Sendable, Equatable {
    /// The shard is closed and all of it applied.
    case finished
    case leaseLost
    case stopped
    /// Records were lost, or the shard is not to be read; the reason.
    case failed(String)
  }

  static let renewEveryMs = 1_000
  /// While a load waits for readers.
  static let renewWhileLoadingMs = 100
  static let backoffMsMax = 5_000

  let api: any StreamsAPI
  let session: Session
  let reader: RecordReader
  let applier: Applier
  let lease: ShardLease
  let table: String
  let pace: PollPace
  let metrics: SinkMetrics
  let refusals: RefusalLog
  let logger: Logger

  /// - Parameter position: the last record that was applied.
  func run(from position: SequenceNumber?) async -> End {
    var state = Progress(checkpoint: Checkpoint(position: position), pace: pace)
    while !Task.isCancelled {
      do {
        if state.isDoubtful { try await resume(&state) }
        if let end = try await turn(&state) { return end }
        state.failures = 0
        state.backoff = ThrottleBackoff()
      } catch is LeaseLost where state.isDoubtful {
        return .leaseLost
      } catch is CancellationError {
        return .stopped
      } catch let error as StreamsFailure where error.isNotFound {
        return .failed("\(error)")
      } catch let error as StreamsFailure where state.backoff.excuses(error) {
        metrics.retries.add()
        try? await TaskTimer.sleep(for: .milliseconds(state.backoff.nextWaitMs()))
      } catch {
        metrics.failed(lease.shard)
        await recover(&state, from: error)
      }
    }
    return .stopped
  }

  private struct Progress {
    var checkpoint: Checkpoint
    var pace: PollPace
    var iterator: String?
    var failures = 0
    var backoff = ThrottleBackoff()
    var lastRenewal = ContinuousClock.now
    /// Whether the database may have another checkpoint: an earlier one, or that of a transaction whose end was not heard
    /// of.
    var isDoubtful = false
  }

  /// One look at the shard. Returns an end where the shard is at its own.
  private func turn(_ state: inout Progress) async throws -> End? {
    let started = ContinuousClock.now
    let page = try await nextPage(&state)
    let wait = state.pace.waitMs(after: page.records.count)
    if page.records.isEmpty {
      if started - state.lastRenewal > .milliseconds(renewalMs) { try await renew(&state, lookBegan: started) }
    } else {
      try await apply(page, &state)
      state.lastRenewal = .now
    }
    state.iterator = page.nextIterator
    metrics.looked(
      lease.shard, page.records.last?.createdAt, records: page.records.count, bytes: page.bytes,
      isAtEnd: state.pace.isAtEnd)
    guard page.nextIterator != nil else {
      // The children come first. Without them the mirror would seem to have caught up.
      let children = try await api.shards(of: lease.stream).filter { $0.parent == lease.shard }
      try await session.run { [lease, table, checkpoint = state.checkpoint] in
        _ = try ShardTable(connection: $0, table: table).update(lease.stream, children)
        try Leases(connection: $0, table: table, owner: lease.owner).finish(lease, at: checkpoint)
      }
      return .finished
    }
    if wait > 0 { try await TaskTimer.sleep(for: .milliseconds(wait)) }
    return nil
  }

  private var renewalMs: Int {
    metrics.isLoading.load(ordering: .relaxed) ? Self.renewWhileLoadingMs : Self.renewEveryMs
  }

  private func nextPage(_ state: inout Progress) async throws -> RecordsPage {
    if state.iterator == nil, state.checkpoint.position == nil {
      try await reportPause()
      try await storeOrigin(&state)
    }
    do throws(StreamsFailure) {
      let iterator: String
      if let current = state.iterator {
        iterator = current
      } else {
        iterator = try await api.iterator(
          lease.stream, lease.shard, state.checkpoint.position.map { .after($0) } ?? .oldest)
        state.iterator = iterator
      }
      return try await api.records(iterator, limit: PollPace.pageRecordsMax)
    } catch {
      switch error {
      case .expiredIterator:
        state.iterator = nil
        // An endpoint may call every iterator expired.
        try await TaskTimer.sleep(for: .milliseconds(50))
      // Not even the oldest record is there: nothing was read that could be lost.
      case .trimmed where state.checkpoint.position == nil && state.iterator == nil: throw error
      case .trimmed:
        try await reportTrim()
        (state.iterator, state.checkpoint) = (nil, Checkpoint(position: nil))
      case .transient, .throttled, .refused: throw error
      }
    }
    return try await nextPage(&state)
  }

  private func storeOrigin(_ state: inout Progress) async throws {
    guard let text: String = try await api.origin(of: lease.shard, in: lease.stream) else { return }
    let origin: SequenceNumber? = SequenceNumber(text)
    let fence: Statement = lease.fence(through: origin, records: 0, changedAt: nil, after: state.checkpoint)
    guard try await session.run({ try $0.query(fence.sql, fence.parameters).affected }) == 1 else { throw LeaseLost() }
    state.checkpoint.position = origin
  }

  /// The whole page, and the checkpoint with it. Where the page goes in by parts, each goes on from the one before.
  private func apply(_ page: RecordsPage, _ state: inout Progress) async throws {
    let began = ContinuousClock.now
    let entries = reader.entries(page.records)
    let place = BatchPlace(stream: lease.stream, shard: lease.shard) { [lease, checkpoint = state.checkpoint] part in
      let before = part.startIndex == 0 ? checkpoint : Checkpoint(position: entries[part.startIndex - 1].sequence)
      return lease.fence(part, after: before)
    }
    let outcome = try await session.run { [applier] in try applier.apply(entries, from: place, on: $0) }
    state.checkpoint.position = entries.last!.sequence
    metrics.applied(outcome, applier.schema, took: .now - began)
    refusals.note(outcome.refusals)
  }

  /// Keeps the lease. A page without records says that the shard's end was found only after several of them.
  private func renew(_ state: inout Progress, lookBegan: ContinuousClock.Instant) async throws {
    try await session.run { [lease, table, checkpoint = state.checkpoint, isAtEnd = state.pace.isAtEnd] connection in
      let ago = (ContinuousClock.now - lookBegan).milliseconds
      try Leases(connection: connection, table: table, owner: lease.owner).renew(
        lease, at: checkpoint, caughtUpMsAgo: isAtEnd ? ago : nil)
    }
    state.lastRenewal = .now
  }

  private func reportPause() async throws {
    guard try await session.run({ try ShardTable(connection: $0, table: table).recordPause(lease) }) else { return }
    logger.warning(
      "records may be lost: a shard without a checkpoint was not read for too long",
      metadata: ["shard": "\(lease.shard)"])
    metrics.gaps.add()
  }

  private func reportTrim() async throws {
    logger.warning(
      "records were lost: the stream no longer has the records after the checkpoint",
      metadata: ["shard": "\(lease.shard)"])
    metrics.gaps.add()
    try await session.run { [lease, table] connection in
      try ShardTable(connection: connection, table: table).recordTrim(lease)
    }
  }

  // MARK: Failures

  private func recover(_ state: inout Progress, from error: any Error) async {
    metrics.retries.add()
    if state.failures == 0, !(error is LeaseLost) {
      logger.warning(
        "waiting to retry a shard",
        metadata: ["shard": "\(lease.shard)", "reason": "\(error)"])
    }
    if error is PostgresError || error is LeaseLost {
      state.isDoubtful = true
    } else if (error as? StreamsFailure)?.isTransient != true {
      state.iterator = nil
    }
    state.failures += 1
    // The wait is random, so that readers do not come back together.
    let delay = min(Self.backoffMsMax, 50 << min(state.failures, 8))
    try? await TaskTimer.sleep(for: .milliseconds(Int.random(in: delay / 2...delay)))
  }

  /// Goes on where the database is that answers now, whatever was read or applied before. Throws `LeaseLost` where the
  /// lease has gone.
  private func resume(_ state: inout Progress) async throws {
    let stored = try await session.run { [lease, table] connection in
      try Leases(connection: connection, table: table, owner: lease.owner).checkpoint(of: lease)
    }
    if stored < state.checkpoint {
      metrics.rewinds.add()
      logger.warning(
        "PostgreSQL lacks changes that it had confirmed; they are read again", metadata: ["shard": "\(lease.shard)"])
    }
    (state.checkpoint, state.iterator, state.isDoubtful) = (stored, nil, false)
  }
}

extension Duration {
  var milliseconds: Int { Int(components.seconds) * 1_000 + Int(components.attoseconds / 1_000_000_000_000_000) }

  var seconds: Double { Double(components.seconds) + Double(components.attoseconds) / 1e18 }
}
