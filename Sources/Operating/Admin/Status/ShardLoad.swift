internal import Items

/// How much a shard, or one replica of it, holds and is asked for.
struct ShardLoad: Equatable, Sendable {
  /// Of tables, without the rows of indexes; nil before they were counted.
  var items: UInt64?
  /// Of all rows, those of indexes included.
  var bytes: UInt64?
  /// Over the last ten seconds.
  var readsPerSecond: UInt64 = 0
  var writesPerSecond: UInt64 = 0

  init() {}

  /// Of one replica in a node's answer.
  init(_ json: JSONValue) {
    func number(_ name: StaticString) -> UInt64? { json[name]?.integer.flatMap { UInt64(exactly: $0) } }
    items = number("items")
    bytes = number("bytes")
    readsPerSecond = number("readsPerSecond") ?? 0
    writesPerSecond = number("writesPerSecond") ?? 0
  }

  static let header = ["ITEMS", "SIZE", "READS/S", "WRITES/S"]

  var row: [String] {
    [items.map { "\($0)" } ?? "-", bytes.map(DiskUse.text) ?? "-", "\(readsPerSecond)", "\(writesPerSecond)"]
  }
}

extension ClusterStatus {
  /// The shard that is asked for most; nil where none is asked for anything.
  var busiest: (region: String, shard: Shard)? {
    let shards = regions.flatMap { region in region.shards.map { (region: region.name, shard: $0) } }
    let busiest = shards.max { $0.shard.requestsPerSecond < $1.shard.requestsPerSecond }
    return busiest.flatMap { $0.shard.requestsPerSecond > 0 ? $0 : nil }
  }

  var busiestText: String? {
    busiest.map { region, shard in
      let place = regions.count > 1 ? " of \(region)" : ""
      let load = shard.load
      return
        "Busiest: shard \(shard.id)\(place) with \(load.readsPerSecond) reads and \(load.writesPerSecond) writes a second."
    }
  }
}

extension ClusterStatus.Shard {
  fileprivate var requestsPerSecond: UInt64 { load.readsPerSecond &+ load.writesPerSecond }
}
