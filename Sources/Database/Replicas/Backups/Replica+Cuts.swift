import Messages
import Raft
public import Shards
import Store

extension Replica {
  /// Takes the end of the log as this shard's place in a cut. The caller holds back writes.
  public func begin(_ pause: ShardArchive.Pause) {
    shard?.archive.pause = pause
    cutIndex = raft.last.index
    if store.applied.index >= cutIndex { reachedCut() }
  }

  /// Whether the log is applied up to the place of the last cut.
  public var hasReachedCut: Bool { cutIndex == 0 }

  func reachedCut() {
    cutIndex = 0
    shard?.archive.notePlace()
  }
}

/// Like every strong read, it sees all writes that were acknowledged before it was sent.
extension ProbeArchives: LeaderRead {
  func answer(from shard: ShardMachine) -> Answer {
    shard.archive.report(on: orders.map(\.order.table))?.answer ?? .notYet
  }
}

extension ProbeParent: LeaderRead {
  func answer(from shard: ShardMachine) -> Answer {
    shard.isClosed && shard.damage == nil ? UnstoredTables(tables: shard.archive.unstored).answer : .notYet
  }
}

/// The read proves that no other leader took writes during the pause. No child did, or the shard would refuse it (TRAPS 61).
extension EndCut: LeaderRead {
  func answer(from shard: ShardMachine) -> Answer {
    guard shard.archive.pause?.name == pause else { return .notYet }
    defer { shard.archive.pause = nil }
    return shard.archive.pause?.report?.answer ?? .notYet
  }
}
