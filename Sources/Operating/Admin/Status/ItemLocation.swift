internal import Client
internal import Items
public import OS
internal import Topology

/// Which shard holds the items of one partition, in each region that has the table.
public struct ItemLocation: Sendable {
  struct RegionShard: Sendable {
    var region: String
    var shard: Int
    /// Where the partition key lies among the hashes, hexadecimal.
    var hash: String
    /// Nil where nobody leads the shard.
    var leader: String?
    /// The nodes that hold a copy.
    var nodes: [String]
  }

  var table: String
  /// At least one.
  var places: [RegionShard]

  /// Those that hold a copy, of all regions.
  public var nodes: Set<String> { Set(places.flatMap(\.nodes)) }

  public var text: String {
    places.map { place in
      let region = places.count > 1 ? "\(place.region): " : ""
      let leader = place.leader.map { "led by \($0)" } ?? "which nobody leads"
      return "\(region)shard \(place.shard), \(leader); copies on \(place.nodes.joined(separator: ", "))\n"
    }.joined()
  }

  public var json: String {
    JSONValue.members([
      "table": .text(table),
      "places": .array(
        places.map { place in
          .members([
            "region": .text(place.region), "shard": .integer(place.shard), "hash": .text(place.hash),
            "leader": .text(place.leader), "nodes": .array(place.nodes.map { .text($0) }),
          ])
        }),
    ]).indented
  }
}

extension StatusReader {
  /// Asks the nodes, which know the tables. The key is in no log and no error.
  ///
  /// - Parameter key: the value of the partition key, or a whole key as the API writes it.
  public func locate(_ key: String, in table: String) async throws(CommandError) -> ItemLocation {
    let description = try description()
    let question = Array(JSONCoding.encode(["table": table, "key": key]).utf8)
    let status = try await read(checksums: false)
    return try await HTTPClient.during { (http) async throws(CommandError) in
      var places: [ItemLocation.RegionShard] = []
      var refusal: String?
      for region in description.clusters {
        let nodes = region.processes.filter { $0.role == .node }
        switch await answer(question, nodes, http) {
        case .found(let told, let hash):
          // The node that answered may not have heard of a split.
          let seen = status.regions.first { $0.name == region.name }
          let shard = seen?.members?.shards.last { $0.first <= hash }?.id ?? told
          let found = seen?.shards.first { $0.id == shard }
          places.append(
            ItemLocation.RegionShard(
              region: region.name, shard: shard, hash: hash, leader: found?.leader,
              nodes: found?.replicas.map(\.node) ?? []))
        case .refused(let reason): refusal = refusal ?? reason
        case nil: break
        }
      }
      guard places.isEmpty else { return ItemLocation(table: table, places: places) }
      throw refusal.map { CommandError($0, exitCode: 2) }
        ?? CommandError("no node that knows the tables answers: see gantry cluster status")
    }
  }

  private enum Answer: Sendable {
    case found(shard: Int, hash: String)
    case refused(String)

    /// Nil where the node does not know the tables.
    init?(_ body: [UInt8]) {
      guard let json = try? JSONValue(parsing: body) else { return nil }
      if let shard = json["shard"]?.integer, let hash = json["hash"]?.text {
        self = .found(shard: shard, hash: hash)
      } else if let reason = json["reason"]?.text {
        self = .refused(reason)
      } else {
        return nil
      }
    }
  }

  /// A node may not have heard of a new table yet: one that has counts more.
  private func answer(_ question: [UInt8], _ nodes: [DescribedProcess], _ http: HTTPClient) async -> Answer? {
    let answers = await answers(nodes) { endpoint -> Answer? in
      let response = try? await http.post("/locate", body: question, to: endpoint, timeoutMs: Self.askTimeoutMs)
      return response.flatMap { $0.status == 200 ? Answer($0.body) : nil }
    }
    let sorted = answers.sorted { $0.key < $1.key }.map(\.value)
    return sorted.first { if case .found = $0 { true } else { false } } ?? sorted.first
  }
}
