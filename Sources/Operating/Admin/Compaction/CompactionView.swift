/// A node's answer to `/compact`.
struct CompactionView: Decodable, Sendable {
  struct Commit: Codable {
    var group: Int
    var index: UInt64
  }

  struct Order: Encodable {
    var id: String
    var commits: [Commit]
  }

  struct Progress: Decodable {
    var id: String
    var phase: String
    var reason: String?
    var replicas: Int
    var replicasDone: Int
    var bytesBefore: UInt64
    var bytesAfter: UInt64

    var text: String {
      guard phase == "stores" else { return phase == "journal" ? "replacing the journal" : phase }
      return "\(replicasDone) of \(replicas) replicas" + (reason.map { "; \($0)" } ?? "")
    }
  }

  struct Place: Decodable {
    var place: String
    var tables: [Int]
  }

  struct Table: Decodable {
    var id: Int
    var name: String
  }

  var progress: Progress?
  var commits: [Commit]
  var places: [Place]
  var tables: [Table]

  /// Whether deleted items are on their way out of an index or a split shard.
  var isSettling: Bool { places.contains { $0.place == "indexes" || $0.place == "splits" } }
}
