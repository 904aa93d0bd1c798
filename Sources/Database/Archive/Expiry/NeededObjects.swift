import Messages

/// The objects of one archive's shards that somebody still needs.
struct NeededObjects {
  /// Set if a manifest cannot be read, or a writer is at work whose objects no cut names yet.
  var isEverything: Bool = false
  private var pinned: [ShardID: [Cut.Part]] = [:]
  /// For each cut whose successors stay too, and for its shards and their ancestors: all bases from the one place on, and all
  /// changes after the other. A shard that is not listed is younger than the cut, so all its objects stay (TRAPS 62).
  private var kept: [[ShardID: (bases: UInt64, changes: UInt64)]] = []

  mutating func pin(_ cut: Cut) {
    for part in cut.parts {
      for shard in part.lineage { pinned[shard, default: []].append(part) }
    }
  }

  /// Keeps what this cut and every later one need.
  mutating func keep(from cut: Cut) {
    var since: [ShardID: (bases: UInt64, changes: UInt64)] = [:]
    for part in cut.parts {
      // No later cut goes back to a base of an older ancestor.
      let owner = part.base.shard.flatMap(part.lineage.firstIndex) ?? 0
      for (generation, shard) in part.lineage.enumerated() {
        let (bases, changes) = since[shard] ?? (.max, .max)
        since[shard] = (generation < owner ? bases : min(bases, part.base.since), min(changes, part.base.since))
      }
    }
    kept.append(since)
  }

  /// An object with an unknown name stays.
  func contains(_ name: String) -> Bool {
    guard !isEverything, let object: ShardObject = ShardObject(name) else { return true }
    switch object {
    case .base(let shard, let start, let folder):
      return kept.contains { start >= $0[shard]?.bases ?? 0 }
        || pinned[shard, default: []].contains { $0.base.name.hasPrefix(folder) }
    case .changes(let shard, let after, let through):
      return kept.contains { through > $0[shard]?.changes ?? 0 }
        || pinned[shard, default: []].contains { through > $0.base.since && after < $0.neededThrough }
    }
  }
}
