import Catalog
import Messages

/// The last step in making a replica, between this region and one other. A new replica serves no client until every other
/// region has sent its items (``Table/awaitsItems``).
///
/// The sending region reports that to the new one, and calls the replica active only when it serves.
struct ReplicaHandover {
  /// This region's table, as its catalog has it now.
  var own: Table
  /// The other region's table, while it waits for the report of this region.
  var waiting: TableID?

  /// Takes the other region's table. True if neither region waits for the other any more.
  mutating func isFinished(by other: Table) -> Bool {
    let entry: TableReplica? = other.replicas.first { $0.region == own.definition.replicas?.own }
    // A region that learned of this one later has its own items to send, and completes its entry by itself.
    waiting = other.awaitsItems && entry?.isAwaited == true ? other.id : nil
    return !own.awaitsItems && !other.awaitsItems
  }
}
