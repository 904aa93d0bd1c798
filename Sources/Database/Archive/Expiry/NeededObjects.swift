import Messages

/// The objects of one archive's shards that somebody still needs.
struct NeededObjects {
  /// Set if a manifest cannot be read, or a writer is at work whose objects no cut names yet.
  var isEverything: Bool = false
  private var pinned: [ShardID: [Cut.Part]] = [:]
  /// For each shard: all bases from this place on, and all changes after it.
  private var since: [ShardID: UInt64] = [:]

  mutating func pin(_ cut: Cut) {
    for part: Cut.Part in cut.parts { pinned[part.shard, default: []].append(part) }
  }

  /// Keeps what this cut and every later one need.
  mutating func keep(from cut: Cut) {
    for part: Cut.Part in cut.parts { since[part.shard] = min(since[part.shard] ?? .max, part.base.since) }
  }

  /// An object with an unknown name stays.
  func contains(_ name: String) -> Bool {
    guard !isEverything, let object: ShardObject = ShardObject(name) else { return true }
    switch object {
    case .base(let shard, let start, let folder):
      return start >= since[shard] ?? .max || pinned[shard, default: []].contains { $0.base.name.hasPrefix(folder) }
    case .changes(let shard, let after, let through):
      return through > since[shard] ?? .max
        || pinned[shard, default: []].contains { through > $0.base.since && after < $0.neededThrough }
    }
  }
}
