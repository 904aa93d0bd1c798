internal import Client

/// What reads the shards of one stream.
package protocol ShardConsumer: Sendable {
  /// Is told all shards of the stream. Returns those that it has not read to their end.
  func unfinished(among shards: [StreamShard]) async throws -> [String]
  /// If it returns before the shard is finished, it is called again a little later.
  func read(_ shard: String) async throws
}

/// Runs one task for each shard of a stream. A child waits for its parent, so the changes of an item stay in order.
package enum ShardLineage {
  private static let listingInterval: Duration = .seconds(1)

  /// Returns when no shard is left to read: the stream is closed or gone, or the next shards are not listed yet.
  package static func follow(_ stream: String, at service: ServiceConnection, with consumer: any ShardConsumer)
    async throws
  {
    // A task returns its shard. The timer returns nil.
    try await withThrowingTaskGroup(of: String?.self) { group in
      var running: Set<String> = []
      var listed: [StreamShard]?
      var ended: String?
      while true {
        // A shard that was listed as closed came with its children.
        if listed?.first(where: { $0.id == ended })?.isClosed != true { listed = try await list(stream, service) }
        if let listed {
          let open = running.union(try await consumer.unfinished(among: listed))
          if open.isEmpty, ended == nil { return }
          // Children begin at once. A shard that has failed waits for the timer.
          for shard in listed where open.contains(shard.id) && !open.contains(shard.parent ?? "") {
            guard ended == nil || shard.parent == ended, running.insert(shard.id).inserted else { continue }
            group.addTask {
              try await consumer.read(shard.id)
              return shard.id
            }
          }
        }
        if ended == nil {
          group.addTask {
            try await TaskTimer.sleep(for: listingInterval)
            return nil
          }
        }
        ended = try await group.next() ?? nil
        if let ended { running.remove(ended) }
      }
    }
  }

  /// Nil while the service is away.
  private static func list(_ stream: String, _ service: ServiceConnection) async throws -> [StreamShard]? {
    do throws(StreamsFailure) {
      return try await service.api.shards(of: stream)
    } catch {
      if error.isNotFound { return [] }
      if error.isTransient { return nil }
      throw error
    }
  }
}
