import Raft
import Shards
import Store

/// The replicas of a node that its turns and ticks visit. A resting replica without work is among them for only one tick
/// of each *slow round*, in which services find its timed work.
public final class ActiveReplicas {
  /// What a replica knows of its place here.
  struct Listing {
    fileprivate weak var list: ActiveReplicas?
    fileprivate var isActive = false
    fileprivate var isKept = false
  }

  /// Ascending by group.
  public private(set) var replicas: [Replica] = []
  private var nextVisit = 0

  /// About six seconds.
  private static let ticksPerRound = 300

  public init() {}

  public func add(_ replica: Replica) {
    replica.listing.list = self
    replica.keepActive()
  }

  public func remove(_ replica: Replica) {
    replica.listing.list = nil
    replicas.removeAll { $0 === replica }
  }

  /// Begins a tick. `all`: every replica of the node.
  public func renew(among all: [Replica]) {
    replicas.removeAll { replica in
      replica.listing.isActive = replica.listing.isKept || replica.hasWork
      replica.listing.isKept = false
      return !replica.listing.isActive
    }
    for _ in stride(from: 0, to: all.count, by: Self.ticksPerRound) {
      nextVisit = (nextVisit + 1) % all.count
      if !all[nextVisit].listing.isActive { insert(all[nextVisit]) }
    }
  }

  fileprivate func insert(_ replica: Replica) {
    replica.listing.isActive = true
    replicas.insert(replica, at: replicas.lastIndex { $0.group < replica.group }.map { $0 + 1 } ?? 0)
  }
}

extension Replica {
  /// Keeps the replica among the ``ActiveReplicas`` through the next tick and its turns. This does not wake its group.
  public func keepActive() {
    listing.isKept = true
    if !listing.isActive { listing.list?.insert(self) }
  }

  fileprivate var hasWork: Bool {
    guard isResting, let shard else { return true }
    return waitingCount > 0 || hasMore || store.durable < store.applied || store.overlayBytes > 0
      || store.needsCheckpoint || store.needsReclaim || shard.splitting.hasOpenTransactions
  }
}
