internal import Items
internal import Logging
internal import OS
internal import Streams

/// Collects from the stream which charts have changed since it began.
actor ReportFeed: ShardConsumer {
  private let service: ServiceConnection
  private let stream: String
  private let logger: Logger
  /// Of the shards that were open at the beginning. Later shards are read from their start.
  private var firstReaders: [String: ShardReader] = [:]
  private var finished: Set<String> = []
  private var changed: Set<String> = []

  init(_ service: ServiceConnection, table: String, logger: Logger) async throws {
    (self.service, self.logger) = (service, logger)
    stream = try await service.stream(of: table)
    let shards = try await service.api.shards(of: stream)
    finished = Set(shards.compactMap(\.parent))
    for shard in shards where !finished.contains(shard.id) {
      var latest = reader(of: shard.id)
      try await latest.skipToLatest()
      firstReaders[shard.id] = latest
    }
  }

  /// Ends when changes may be missed.
  func run() async throws { try await ShardLineage.follow(stream, at: service, with: self) }

  func takeChanged() -> Set<String> { exchange(&changed, with: []) }

  func unfinished(among shards: [String]) -> [String] {
    finished.formIntersection(shards)
    return shards.filter { !finished.contains($0) }
  }

  func read(_ shard: String) async throws {
    var reader = firstReaders.removeValue(forKey: shard) ?? reader(of: shard)
    while !finished.contains(shard) {
      switch try await reader.next() {
      case .end: finished.insert(shard)
      case .gap: throw CommandError("the stream dropped records that were not read")
      case .records(let records): changed.formUnion(records.compactMap(Self.chart))
      }
    }
  }

  /// Another application may write a report before its patient or its order.
  private static func chart(of record: ShardRecord) -> String? {
    let keys = record.json["dynamodb"]?["Keys"]
    let kinds = record.json["eventName"]?.text == "INSERT" ? ["REPORT#", "ORDER#", "PATIENT#"] : ["REPORT#"]
    return kinds.contains(where: (keys?["SK"]?["S"]?.text ?? "").hasPrefix) ? keys?["PK"]?["S"]?.text : nil
  }

  private func reader(of shard: String) -> ShardReader {
    ShardReader(service, stream: stream, shard: shard, after: nil, logger: logger)
  }
}
