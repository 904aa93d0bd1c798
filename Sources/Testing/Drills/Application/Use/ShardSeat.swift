internal import Admin
internal import Items
internal import Topology

/// Which nodes hold and lead a shard at one moment.
struct ShardSeat: Sendable, Equatable {
  var region: String
  var hashes: ClosedRange<UInt64>
  var leader: String?
  /// All that hold a replica, the leader included.
  var nodes: [String]
  var requestsPerSecond: Int = 0
  var items: Int = 0
}

extension ShardSeat {
  static func all(in folder: DataFolder) async throws -> [ShardSeat] {
    (try await status(of: folder)["shards"]?.elements ?? []).compactMap { ShardSeat($0) }
  }

  /// What `gantry cluster status --json` prints.
  static func status(of folder: DataFolder) async throws -> JSONValue {
    let text: String = try await OnCancel.abandon { try await StatusReader(folder).read(checksums: false).json }
    return try JSONValue(parsing: Array(text.utf8))
  }

  /// The leader of the shard with most requests, or else with most items; nil if no shard has either.
  static func busiestLeader(of shards: [ShardSeat]) -> String? {
    let used: [ShardSeat] = shards.filter { $0.leader != nil && $0.requestsPerSecond + $0.items > 0 }
    return used.max { ($0.requestsPerSecond, $0.items) < ($1.requestsPerSecond, $1.items) }?.leader
  }

  private init?(_ json: JSONValue) {
    let ends: [UInt64] = (json["range"]?.elements ?? []).compactMap { UInt64($0.text ?? "", radix: 16) }
    guard let region: String = json["region"]?.text, ends.count == 2, ends[0] <= ends[1] else { return nil }
    let nodes: [String] = (json["replicas"]?.elements ?? []).compactMap { $0["node"]?.text }
    self.init(region: region, hashes: ends[0]...ends[1], leader: json["leader"]?.text, nodes: nodes)
    requestsPerSecond = (json["readsPerSecond"]?.integer ?? 0) + (json["writesPerSecond"]?.integer ?? 0)
    items = json["items"]?.integer ?? 0
  }
}
