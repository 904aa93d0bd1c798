internal import Items
internal import Logging
internal import OS
internal import Records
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
    if keys?["SK"]?["S"]?.text == "PATIENT#PROFILE", mayChangeDetails(record) { return keys?["PK"]?["S"]?.text }
    let kinds = record.json["eventName"]?.text == "INSERT" ? ["REPORT#", "ORDER#"] : ["REPORT#"]
    return kinds.contains(where: (keys?["SK"]?["S"]?.text ?? "").hasPrefix) ? keys?["PK"]?["S"]?.text : nil
  }

  /// Every message writes the profile, but few change what a PDF shows.
  private static func mayChangeDetails(_ record: ShardRecord) -> Bool {
    let change = record.json["dynamodb"]
    guard case .object(let old)? = change?["OldImage"], case .object(let new)? = change?["NewImage"] else {
      return true
    }
    return ReportSheet.patientDetails.contains { name in
      let values = [old, new].map { image in image.first { $0.name.elementsEqual(name.utf8) }?.value["S"]?.text }
      return values[0] != values[1]
    }
  }

  private func reader(of shard: String) -> ShardReader {
    ShardReader(service, stream: stream, shard: shard, after: nil, logger: logger)
  }
}
