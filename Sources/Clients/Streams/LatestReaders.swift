package import Logging

/// The readers of a consumer that wants all changes from now on. Open shards are read from their end, and later ones from
/// their start.
package struct LatestReaders: Sendable {
  private let service: ServiceConnection
  private let stream: String
  private let logger: Logger
  private var first: [String: ShardReader] = [:]
  private var listed: [StreamShard] = []
  package var finished: Set<String> = []

  package init(_ service: ServiceConnection, stream: String, logger: Logger) {
    (self.service, self.stream, self.logger) = (service, stream, logger)
  }

  package func skippingToLatest() async throws -> Self {
    var readers = self
    let shards = try await service.api.shards(of: stream)
    readers.finished = Set(shards.compactMap(\.parent))
    for shard in shards where !readers.finished.contains(shard.id) {
      var latest = readers.take(shard.id)
      try await latest.skipToLatest()
      readers.first[shard.id] = latest
    }
    return readers
  }

  package mutating func unfinished(among shards: [StreamShard]) -> [String] {
    listed = shards
    finished.formIntersection(shards.map(\.id))
    return shards.map(\.id).filter { !finished.contains($0) }
  }

  package func beginsAtEnd(_ shard: String) -> Bool { first[shard] != nil }

  package mutating func take(_ shard: String) -> ShardReader {
    first.removeValue(forKey: shard)
      ?? ShardReader(
        service, stream: stream, shard: shard, after: listed.first { $0.id == shard }?.birth, logger: logger)
  }
}
