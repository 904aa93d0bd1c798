public import Messages

/// How the members record a split. The parent's log decides each phase, and the members follow (TRAPS 46).
extension ClusterMembers {
  /// The most open shards of a region.
  public static let shardsMax = 4_096
  /// Each split copies a whole shard on each of its nodes.
  public static let splitsAtOnceMax = 4

  /// Closed parents, and children that are not born yet. They count for no node's share.
  public var shardsWithoutItems: Set<ShardID> {
    Set(splits.filter { $0.phase < .retired }.flatMap { $0.phase == .preparing ? $0.children : [$0.parent] })
  }

  /// The number of open shards once the splits under way are done.
  public var plannedShards: Int { places.count - 1 - splits.count { $0.phase < .retired } }

  /// The splits whose children are not on a majority yet. Their shards must stay on their nodes.
  public var splitsUnderWay: [ShardSplit] { splits.filter { $0.phase < .released } }

  public func isSplitting(_ shard: ShardID) -> Bool {
    splits.contains { $0.phase < .released && ($0.parent == shard || $0.hasChild(shard)) }
  }

  /// Whether the shard's replicas wait for its parent to close.
  public func isUnborn(_ shard: ShardID) -> Bool { splits.origin(of: shard)?.phase == .preparing }

  /// The members with a new split; the same if the shard has one. The children begin on the parent's nodes.
  public func splitting(_ parent: ShardID, in map: ShardMap) throws(MemberRefusal) -> ClusterMembers {
    if splits.contains(where: { $0.parent == parent }) { return self }
    let name = "shard \(parent.rawValue)"
    guard let hashes = map.range(of: parent) else { throw MemberRefusal("there is no \(name)") }
    guard hashes.lowerBound < hashes.upperBound else { throw MemberRefusal("\(name) has only one hash") }
    guard plannedShards < Self.shardsMax else {
      throw MemberRefusal("a region has at most \(Self.shardsMax) shards")
    }
    guard !isSplitting(parent), move(of: parent) == nil, splitsUnderWay.count < Self.splitsAtOnceMax else {
      throw MemberRefusal(passing: "\(name) waits for a move or for other splits")
    }
    let highest = max(childMax, places.last?.shard ?? childMax)
    let split = ShardSplit(parent: parent, hashes: hashes, firstChild: ShardID(highest.rawValue + 1))
    var next = self
    next.version += 1
    next.isExtended = true
    next.childMax = split.children[1]
    next.splits.append(split)
    next.places += split.children.map { GroupNodes(shard: $0, nodes: nodes(of: parent)) }
    return next
  }

  /// The members with the phases that parents have reported; nil if they say nothing new.
  public func following(_ reports: [ShardSplit]) -> ClusterMembers? {
    var next = self
    for report in reports { next.follow(report) }
    guard next.splits != splits else { return nil }
    next.goOn()
    return next
  }

  private mutating func follow(_ report: ShardSplit) {
    guard let position = splits.firstIndex(where: { $0.firstChild == report.firstChild }),
      splits[position].phase < report.phase, move(of: report.parent) == nil
    else { return }
    splits[position].phase = report.phase
    if report.phase == .retired { places.removeAll { $0.shard == report.parent } }
    if report.phase == .abandoned {
      splits.remove(at: position)
      places.removeAll { report.hasChild($0.shard) }
    }
  }
}
