import Archive
import Environment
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
    let changes: [UInt64] = zip(parts, previous.parts).filter { $0.table.end != $1.table.end }.map {
      $0.0.table.changedAtMs ?? atMs
    }
    let isDated: Bool = chains(of: parts) == previous.chains && parts.allSatisfy(\.decided.isEmpty)
    return max(isDated ? min(changes.max() ?? atMs, atMs) : atMs, previous.untilMs + 1)
  }

  /// Changes with each gap in any shard.
  var chains: UInt64 { Self.chains(of: parts) }

  static func chains(of parts: [ShardPart]) -> UInt64 {
    parts.reduce(0) { $0 &+ ($1.table.progress?.start ?? 0) }
  }

  /// Roughly what it takes in memory and in an object.
  var byteCount: Int { parts.reduce(0) { $0 + 512 + $1.decided.reduce(0) { $0 + $1.byteCount } } }

  /// Whether the table is still as it was at the cut, and no shard has renewed its base.
  func isCurrent(by now: [ShardPart]) -> Bool {
    zip(parts, now).allSatisfy { old, new in
      old.table.end == new.table.end && old.table.progress?.start == new.table.progress?.start
        && (old.table.progress?.newestBase ?? new.table.progress?.firstBase) == new.table.progress?.newestBase
    }
  }

  /// Whether nothing can change the table after the cut.
  static func isFinal(_ parts: [ShardPart]) -> Bool {
    parts.allSatisfy { $0.table.progress?.duty == .close && !$0.table.hasLocks }
  }

  /// The cut, if the store has a base and an unbroken chain for each of its shards (TRAPS 44).
  func stored(by now: [ShardPart]) -> Cut? {
    var stored: [Cut.Part] = []
    for (taken, current) in zip(parts, now) {
      guard let progress: ArchiveProgress = current.table.progress, progress.start == taken.table.progress?.start,
        progress.number == taken.table.progress?.number,
        let base: ArchiveBase = taken.table.progress?.newestBase ?? progress.firstBase
      else { return nil }
      var part: Cut.Part = Cut.Part(
        shard: taken.shard, hashes: taken.hashes, base: base, position: taken.table.end, decided: taken.decided)
      guard Self.covers(progress, part) else { return nil }
      if part.position < base.through { Probes.hit(.baseIsNewerThanItsCut) }
      if part.position > base.through, let counted: TableSize = taken.table.size { part.size = counted }
      stored.append(part)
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
