public import Environment
import Raft

extension Replica {
  public func limitEntryCache(toBytes bytes: Int) { raft.limitEntryCache(toBytes: bytes) }

  /// Forgets the items in the answers to writes up to `time`. False while a coordinator may still ask for one again.
  public func forgetAnsweredItems(knownAt time: Instant, now: Instant) -> Bool {
    remembered.forgetItems(knownAt: time, now: now)
  }
}
