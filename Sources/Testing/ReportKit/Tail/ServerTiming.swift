/// What a Gantry cluster tells of one request in the header `Server-Timing`.
package struct ServerTiming: Equatable {
  private(set) var coordinator = ""
  /// From the request's arrival to its answer.
  private(set) var totalMs = 0.0
  private(set) var parts: [TimePart: Double] = [:]
  /// The shard that answered last, and its term.
  private(set) var term: ShardTerm?
  /// That shard's leader, if it wrote the request into its log.
  private(set) var leader: String?
  /// The node that answered, if it was merging its sorted files.
  private(set) var mergingNode: String?
  private(set) var shardCount: Int?

  struct ShardTerm: Equatable {
    let shard: Int
    let number: Int
  }

  private static let placeBytesMax = 64

  /// Nil for the header of another service. Entries of later releases are passed over.
  package init?(_ header: String) {
    // Bytes, because characters would cost more than the request itself.
    let bytes = Array(header.utf8)
    guard bytes.starts(with: "gantry;".utf8) else { return nil }
    for entry in bytes.split(separator: UInt8(ascii: ",")) {
      let fields = entry.drop { $0 == UInt8(ascii: " ") }.split(separator: UInt8(ascii: ";"))
      guard let name = fields.first.map({ String(decoding: $0, as: UTF8.self) }) else { continue }
      let ms = Double(Self.value(of: "dur=", in: fields)).flatMap { (0..<1e9).contains($0) ? $0 : nil }
      take(name, ms: ms ?? 0, place: Self.value(of: "desc=", in: fields))
    }
  }

  private mutating func take(_ name: String, ms: Double, place: String) {
    switch name {
    case "gantry":
      coordinator = place
      totalMs = ms
    case "shards": shardCount = Int(place)
    case "merge": mergingNode = place
    case _ where name.hasPrefix("shard-"): leader = place
    case _ where name.hasPrefix("term-"):
      guard let shard = Int(name.dropFirst("term-".count)), let number = Int(place) else { return }
      term = ShardTerm(shard: shard, number: number)
    default: if let cause = TailCause(rawValue: name) { parts[TimePart(cause, at: place), default: 0] += ms }
    }
  }

  /// Only printable ASCII, without quotes.
  private static func value(of start: String, in fields: [ArraySlice<UInt8>]) -> String {
    let field = fields.first { $0.starts(with: start.utf8) }?.dropFirst(start.utf8.count) ?? []
    let plain = field.filter { (0x20..<0x7F).contains($0) && $0 != UInt8(ascii: "\"") }
    return String(decoding: plain.prefix(placeBytesMax), as: UTF8.self)
  }
}
