internal import Bytes

/// What a Gantry cluster tells of one request in the header `Server-Timing`.
struct ServerTiming: Equatable {
  private(set) var coordinator = ""
  /// From the request's arrival to its answer.
  private(set) var totalMs = 0.0
  private(set) var parts: [TimePart: Double] = [:]
  /// The node that wrote the request into its log, by shard.
  private(set) var leaders: [Int: String] = [:]
  private(set) var shardCount: Int?

  /// Nil for the header of another service. Entries of later releases are passed over.
  init?(_ header: String) {
    guard header.hasPrefix("gantry;") else { return nil }
    for entry in header.split(separator: ",") {
      let fields = entry.drop { $0 == " " }.split(separator: ";")
      func field(_ start: String) -> Substring? { fields.first { $0.hasPrefix(start) }?.dropFirst(start.count) }
      guard let name = fields.first else { continue }
      let ms = field("dur=").flatMap { Double($0) }.flatMap { (0..<1e9).contains($0) ? $0 : nil } ?? 0
      let place = String(field("desc=")?.prefix(66) ?? "").filter { $0 != "\"" }.printable
      if name == "gantry" {
        coordinator = place
        totalMs = ms
      } else if name == "shards" {
        shardCount = Int(place)
      } else if name.hasPrefix("shard-"), let shard = Int(name.dropFirst("shard-".count)) {
        leaders[shard] = place
      } else if let cause = TailCause(rawValue: String(name)) {
        parts[TimePart(cause, at: place), default: 0] += ms
      }
    }
  }
}
