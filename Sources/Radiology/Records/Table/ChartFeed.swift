package import Logging
internal import OS
package import Streams

/// Collects from the stream which charts have changed since it began.
package actor ChartFeed: ShardConsumer {
  private let service: ServiceConnection
  private let stream: String
  private let logger: Logger
  private let chart: @Sendable (ShardRecord) -> String?
  /// Of the shards that were open at the beginning. Later shards are read from their start.
  private var firstReaders: [String: ShardReader] = [:]
  private var finished: Set<String> = []
  private var answers: [String: ContinuousClock.Instant] = [:]
  private var changed: Set<String> = []

  /// - Parameter chart: names the chart of a record; nil if the record does not matter.
  package init(
    _ service: ServiceConnection, table: String, logger: Logger, chart: @escaping @Sendable (ShardRecord) -> String?
  ) async throws {
    (self.service, self.logger, self.chart) = (service, logger, chart)
    stream = try await service.stream(of: table)
    let shards = try await service.api.shards(of: stream)
    finished = Set(shards.compactMap(\.parent))
    for shard in shards where !finished.contains(shard.id) {
      var latest = reader(of: shard.id)
      try await latest.skipToLatest()
      firstReaders[shard.id] = latest
    }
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

  package func unfinished(among shards: [String]) -> [String] {
    finished.formIntersection(shards)
    return shards.filter { !finished.contains($0) }
  }

  package func read(_ shard: String) async throws {
    var reader = firstReaders.removeValue(forKey: shard) ?? reader(of: shard)
    defer { answers[shard] = nil }
    while !finished.contains(shard) {
      answers[shard] = .now
      switch try await reader.next() {
      case .end: finished.insert(shard)
      case .gap: throw CommandError("the stream dropped records that were not read")
      case .records(let records): changed.formUnion(records.compactMap(chart))
      }
    }
  }

  private func reader(of shard: String) -> ShardReader {
    ShardReader(service, stream: stream, shard: shard, after: nil, logger: logger)
  }
}
