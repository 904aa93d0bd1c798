internal import OS

/// What `gantry cluster compact` did, and where deleted data still lies.
public struct CompactionReport: Encodable, Sendable {
  struct Node: Encodable {
    var name: String
    var region: String
    var bytesBefore: UInt64
    var bytesAfter: UInt64
  }

  struct Remainder: Encodable {
    var place: String
    var region: String
    var tables: [String]
  }

  private enum CodingKeys: String, CodingKey { case nodes, remains }

  var nodes: [Node] = []
  var remains: [Remainder] = []
  /// Repeats the compaction. Nil unless the cluster is local.
  var command: String?

  /// The places whose meaning says to compact again.
  private static let passingPlaces = ["streams", "indexes", "splits"]
  private static let meanings = [
    "streams": "stream records, until they expire; compact again then",
    "indexes": "global indexes that were catching up; compact again in a pause of the writes",
    "splits": "a shard that has just split; compact again",
    "archive": "the archive and backups, until they expire or are deleted",
    "regions": "other regions, and the changes that wait for them",
    "tombstones": "tombstones, which keep the keys until every region has the delete",
  ]

  /// - Parameter views: of the region's nodes, from before the compaction. What was kept then may still be in the files.
  mutating func addRemains(of region: String, _ views: [CompactionView]) {
    let names = Dictionary(views.flatMap(\.tables).map { ($0.id, $0.name) }) { first, _ in first }
    for (place, found) in Dictionary(grouping: views.flatMap(\.places), by: \.place).sorted(by: { $0.key < $1.key }) {
      let tables = Set(found.flatMap(\.tables).map { names[$0] ?? "table \($0)" })
      remains.append(Remainder(place: place, region: region, tables: tables.sorted()))
    }
  }

  public var json: String { JSONCoding.encode(self) }

  public var text: String {
    var lines = nodes.map {
      "\($0.name): shard files went from \(DiskUse.text($0.bytesBefore)) to \(DiskUse.text($0.bytesAfter))."
    }
    lines.append(remains.isEmpty ? "No shard file or journal holds deleted data." : "Deleted data may still lie in:")
    lines += remains.map {
      "  \(Self.meanings[$0.place] ?? $0.place) (\($0.region): \($0.tables.joined(separator: ", ")))"
    }
    if let command, remains.contains(where: { Self.passingPlaces.contains($0.place) }) {
      lines.append("To compact again, run: \(command)")
    }
    lines.append("Archives, exports, audit logs, mirrors, data.discarded-* and free disk blocks were not changed.")
    return lines.joined(separator: "\n")
  }
}
