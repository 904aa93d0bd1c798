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
    (self.service, self.chart) = (service, chart)
    stream = try await service.stream(of: table)
    readers = try await LatestReaders(service, stream: stream, logger: logger).skippingToLatest()
  }

  /// Ends, and cancels the work, when changes may be missed.
  package func run(beside work: @escaping @Sendable () async throws -> Void) async throws {
    try await withThrowingTaskGroup { group in
      group.addTask { try await ShardLineage.follow(self.stream, at: self.service, with: self) }
      group.addTask(operation: work)
      try await group.next()
      group.cancelAll()
    }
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
    while !readers.finished.contains(shard) {
      switch try await reader.next() {
      case .end: readers.finished.insert(shard)
      case .gap: throw CommandError("the stream dropped records that were not read")
      case .records(let records):
        changed.formUnion(records.compactMap(chart))
        answers[shard] = .now
      }
    }
  }
}
