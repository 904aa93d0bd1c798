internal import Environment
public import Messages

/// A child's feed continues those of its ancestors. It sends and confirms nothing for a reader until theirs have arrived
/// there (TRAPS 51).
extension ShardMachine {
  /// The feeds with changes that have not arrived. Nil unless the shard is closed: then they get no more records.
  public var unsentFeeds: [OutgoingFeed]? {
    guard isClosed else { return nil }
    #if GANTRY_PLANTS
      if Plants.planted == .parentGivesUpUnsentChanges { return [] }
    #endif
    let toRegions = regions.owingTables.flatMap { table in
      (feed(of: table)?.regions ?? []).filter { $0.cursor < feedEnd(of: table) }.map {
        OutgoingFeed(table, to: $0.name)
      }
    }
    return indexRows.owingTables.map { OutgoingFeed($0) } + toRegions
  }

  /// Whether an ancestor may still have changes for any reader.
  public var awaitsAncestors: Bool { unsentByAncestors.map { !$0.isEmpty } ?? (splitting.parent != nil) }

  public func awaitsAncestors(for outgoing: OutgoingFeed) -> Bool {
    guard awaitsAncestors, unsentByAncestors?.contains(outgoing) ?? true, let feed = feed(of: outgoing.table) else {
      return false
    }
    // If a change has arrived, an earlier leader knew that the ancestors had finished.
    return outgoing.region.map { feed.region($0)?.reached.isEmpty ?? false } ?? feed.reached.isEmpty
  }

  /// Whether the shard's own changes must stay in its feed for now.
  public func holdsBack(_ outgoing: OutgoingFeed) -> Bool {
    #if GANTRY_PLANTS
      if Plants.planted == .childOvertakesItsParent { return false }
      if Plants.planted == .parentGivesUpUnsentChanges, isClosed { return true }
    #endif
    guard awaitsAncestors(for: outgoing) else { return false }
    if feedEnd(of: outgoing.table) > 0 { Probes.hit(.childWaitsForItsParentsFeed) }
    return true
  }
}
