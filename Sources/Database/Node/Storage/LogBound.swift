import Environment
import Journal
import Raft
import Replicas

/// A group that keeps the oldest segment of a log that has grown beyond its bound.
struct LogPin {
  var group: GroupID
  /// Its newest entry there: once the log is dropped up to here, the group no longer keeps the segment.
  var newest: LogIndex
}

/// Drops log entries that nobody needs. Beyond the log's bound it also drops entries that lagging members lack; those
/// members get a snapshot. Only the oldest segment goes at a time, so that as much log stays as the bound allows.
extension StorageService {
  /// Returns the groups that still need the oldest segment. They are flushed first.
  func boundLog() -> [LogPin] {
    let pins = logPins
    for pin in pins { node.replica(pin.group)?.keepActive() }
    for replica in node.active {
      let newest = pins.first { $0.group == replica.group }?.newest ?? 0
      replica.compact(journal: journal, forcedThrough: droppable(newest, of: replica.group))
    }
    if pins.isEmpty { return [] }
    carryForward()
    return logPins
  }

  private var journal: Journal { node.journal }

  private var configuration: NodeConfiguration { node.configuration }

  private var isBeyondBound: Bool { journal.bytesPinned > configuration.journalBytesMax }

  private var logPins: [LogPin] {
    guard isBeyondBound || journal.isPurgePinned, let pin = journal.oldestPinned else { return [] }
    return pin.holders.compactMap { holder in
      journal.newestInOldestSegment(of: holder.group).map { LogPin(group: holder.group, newest: $0) }
    }
  }

  /// Keeps the entries after a snapshot that is being fetched, up to twice the bound. Without them the follower would
  /// need one snapshot after another.
  private func droppable(_ newest: LogIndex, of group: GroupID) -> LogIndex {
    guard newest > 0, isBeyondBound || node.compaction.dropsNeededEntries else { return 0 }
    guard journal.bytesPinned <= 2 * configuration.journalBytesMax,
      let needed = node.snapshots.neededAfter(group)
    else { return newest }
    return min(newest, needed)
  }

  /// Copies entries that no flush frees, because they are not committed, out of the oldest segment: a group without a
  /// majority must not keep everybody's log. Not worth it if they fill the segment.
  private func carryForward() {
    guard isBeyondBound, let pin = journal.oldestPinned else { return }
    if let first = pin.holders.first {
      guard let replica = node.replica(first.group), !replica.isSwitching,
        let newest = journal.newestInOldestSegment(of: first.group), replica.raft.applied < newest,
        first.bytes < configuration.journal.segmentBytes / 2
      else { return }
    }
    guard let carry = journal.takeCarry(bytesMax: Self.carryBytesMax) else { return }
    node.run(on: .background, carry.perform) { [unowned self] _, _ in carried(carry) }
  }

  private static let carryBytesMax = 1 << 20

  private func carried(_ carry: JournalCarry) {
    do throws(JournalError) { try journal.completed(carry) } catch {
      node.losses.note(carry.group, "Its log cannot be read: \(error).")
    }
  }
}
