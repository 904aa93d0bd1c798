package import Logging
internal import OS
package import Streams

/// Collects from the stream which charts have changed since it began.
package actor ChartFeed: ShardConsumer {
  private let service: ServiceConnection
  private let stream: String
  private let chart: @Sendable (ShardRecord) -> String?
  private var readers: LatestReaders
  private var answers: [String: ContinuousClock.Instant] = [:]
  private var changed: Set<String> = []

  /// - Parameter chart: names the chart of a record; nil if the record does not matter.
  package init(
    _ service: ServiceConnection, table: String, logger: Logger, chart: @escaping @Sendable (ShardRecord) -> String?
  ) async throws {
    self.service = service
    self.chart = chart
    stream = try await service.stream(of: table)
    readers = try await LatestReaders(service, stream: stream, logger: logger).skippingToLatest()
  }

  /// Ends, and cancels the work, when changes may be missed.
  package func run(beside work: @escaping @Sendable () async throws -> Void) async throws {
    try await follow(stream, at: service, beside: [work])
  }

  /// When the slowest shard last answered.
  package var heardAt: ContinuousClock.Instant { answers.values.min() ?? .now }

  package func takeChanged() -> Set<String> { exchange(&changed, with: []) }

  package func unfinished(among shards: [StreamShard]) -> [String] {
    let (open, oldest) = (readers.unfinished(among: shards), heardAt)
    // A child is as far behind as its parent.
    answers = Dictionary(open.map { ($0, answers[$0] ?? oldest) }) { first, _ in first }
    return open
  }

  package func read(_ shard: String) async throws {
    var reader = readers.take(shard)
    while let records = try await reader.nextWithoutGap() {
      changed.formUnion(records.compactMap(chart))
      answers[shard] = .now
    }
    readers.finished.insert(shard)
  }
}

extension ShardConsumer {
  /// Reads the stream's shards while the jobs run. Whichever ends first cancels the others.
  package func follow(_ stream: String, at service: ServiceConnection, beside jobs: [@Sendable () async throws -> Void])
    async throws
  {
    try await withThrowingTaskGroup { group in
      group.addTask { try await ShardLineage.follow(stream, at: service, with: self) }
      for job in jobs { group.addTask(operation: job) }
      try await group.next()
      group.cancelAll()
    }
  }
}

extension ShardReader {
  /// The next page; nil at the shard's end. Throws if records were lost.
  package mutating func nextWithoutGap() async throws -> [ShardRecord]? {
    switch try await next() {
    case .records(let records): return records
    case .end: return nil
    case .gap: throw CommandError("the stream dropped records that were not read")
    }
  }
}
