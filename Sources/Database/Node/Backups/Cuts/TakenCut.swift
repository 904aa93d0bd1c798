import Archive
import Environment
import Items
import Messages

/// A cut of one table whose bases and changes may not be stored yet.
struct TakenCut {
  let fromMs: UInt64
  var untilMs: UInt64
  let parts: [ShardPart]

  /// A cut can count from its newest change on, where the shards know when that was sent. So a restore to a time shortly
  /// after a write has that write. Times only choose between cuts: they never decide what is in one.
  static func earliestMs(of parts: [ShardPart], atMs: UInt64, after previous: TakenCut?) -> UInt64 {
    guard let previous else { return atMs }
    let changes: [UInt64] = parts.paired(with: previous.parts).filter { $0.table.end != $1.table.end }.map {
      $0.0.table.changedAtMs ?? atMs
    }
    let isDated: Bool = previous.isContinued(by: parts) && parts.allSatisfy(\.decided.isEmpty)
    return max(isDated ? min(changes.max() ?? atMs, atMs) : atMs, previous.untilMs + 1)
  }

  /// Whether no shard has begun a new chain since the cut.
  func isContinued(by now: [ShardPart]) -> Bool {
    parts.paired(with: now).allSatisfy {
      $0.table.progress?.start == $1.table.progress?.start && $0.table.progress?.number == $1.table.progress?.number
    }
  }

  /// Changes with each gap in any shard, but not with a split. It is the sum of the chains' starts, in which a child weighs
  /// half as much as its parent.
  func chains(_ parents: ParentWatch) -> UInt64 {
    let sum = parts.reduce(UInt128(0)) {
      $0 &+ (UInt128($1.table.progress?.start ?? 0) << (64 - parents.ancestors(of: $1.shard).count))
    }
    return UInt64(sum >> 64) ^ UInt64(truncatingIfNeeded: sum)
  }

  /// Roughly what it takes in memory and in an object.
  var byteCount: Int { parts.reduce(0) { $0 + 512 + $1.decided.reduce(0) { $0 + $1.byteCount } } }

  /// Whether the table is still as it was at the cut, and no shard has renewed its base.
  func isCurrent(by now: [ShardPart]) -> Bool {
    parts.paired(with: now).allSatisfy { old, new in
      old.table.end == new.table.end && old.table.progress?.start == new.table.progress?.start
        && (old.table.progress?.newestBase ?? new.table.progress?.firstBase)?.name
          == new.table.progress?.newestBase?.name
    }
  }

  /// Whether nothing can change the table after the cut.
  static func isFinal(_ parts: [ShardPart]) -> Bool {
    parts.allSatisfy { $0.table.progress?.duty == .close && !$0.table.hasLocks }
  }

  /// The cut, if the store has a base and an unbroken chain for each of its shards (TRAPS 44).
  ///
  /// A shard that had no base and has split since is replaced by its descendants, at its own place.
  func stored(by now: [ShardPart], _ parents: ParentWatch) -> Cut? {
    guard isContinued(by: now), let table = parts.first?.table.id, parents.haveStored(table) else { return nil }
    var stored: [Cut.Part] = []
    for (taken, current) in parts.paired(with: now) {
      let known = taken.table.progress?.newestBase
      guard let progress = current.table.progress, let base = known ?? progress.firstBase else { return nil }
      let owner = known == nil ? current : taken
      var part = Cut.Part(
        shard: owner.shard, hashes: owner.hashes, base: base, position: taken.table.end,
        decided: taken.decided.filter { owner.hashes.contains($0.key.hash) })
      guard Self.covers(progress, part) else { return nil }
      part.parents = parents.ancestors(of: part.shard)
      if part.position < base.through { Probes.hit(.baseIsNewerThanItsCut) }
      if part.shard == taken.shard, part.position > base.through || base.shard != part.shard {
        part.size = taken.table.size ?? part.size
      }
      if stored.last?.shard != part.shard { stored.append(part) }
    }
    return Cut(fromMs: fromMs, untilMs: untilMs, parts: stored)
  }

  private static func covers(_ progress: ArchiveProgress, _ part: Cut.Part) -> Bool {
    #if GANTRY_PLANTS
      if Plants.planted == .cutAheadOfChanges { return true }
    #endif
    return progress.cursor >= part.neededThrough
  }
}
