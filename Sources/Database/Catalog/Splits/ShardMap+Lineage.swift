public import Messages

/// Where shards come from.
extension ShardMap {
  /// Open shards, then the closed ones that still have replicas.
  public var allShards: [Shard] { shards + closedShards }

  /// The nodes of an open or closed shard; none for a retired or unknown one.
  public func nodes(of id: ShardID) -> [NodeID] {
    (shards.first { $0.id == id } ?? closedShards.first { $0.id == id })?.nodes ?? []
  }

  /// The split that closed the shard; nil while it is open.
  public func split(of parent: ShardID) -> ShardSplit? { splits.first { $0.parent == parent } }

  public func parent(of child: ShardID) -> ShardID? { splits.origin(of: child)?.parent }

  /// The parent first. Retired shards are included.
  public func ancestors(of child: ShardID) -> [ShardID] { splits.ancestors(of: child) }
}

extension [ShardSplit] {
  /// The split that made the shard; nil for one of the first shards.
  public func origin(of child: ShardID) -> ShardSplit? { first { $0.hasChild(child) } }

  /// The parent first.
  public func ancestors(of child: ShardID) -> [ShardID] {
    sequence(first: child) { origin(of: $0)?.parent }.dropFirst().map { $0 }
  }
}
