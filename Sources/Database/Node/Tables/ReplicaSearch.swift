import Catalog

/// Finds out why the region of an unfinished replica has no table. Another region may be about to make it, or the table is
/// gone: its region has deleted it or has lost all its data. A table that is gone must not be made again, because nobody
/// would fill it.
struct ReplicaSearch {
  /// What a third region knows of the replica.
  enum Report: Equatable {
    case isMaking
    case hasFailed
    case nothing

    init(_ entry: TableReplica?) {
      if entry?.isMadeFromHere == true {
        self = .isMaking
      } else {
        self = entry?.status == .failed ? .hasFailed : .nothing
      }
    }
  }

  enum Verdict: Equatable {
    case open
    case failed
    case gone
  }

  /// The replica was asked for in this region.
  let isMadeFromHere: Bool
  /// This region's table is new, and no other region can fill it. It waits, because the region's disks may come back.
  var isOnlySource: Bool = false
  /// No region was making the table when the last question was sent.
  private var isLastQuestion: Bool = false

  init(isMadeFromHere: Bool) { self.isMadeFromHere = isMadeFromHere }

  /// The replica's region has answered that it has no table. The caller ignores answers to older questions from now on.
  ///
  /// - Parameter reports: one for each third region; nil if it has not answered yet.
  mutating func isMissing(_ reports: [Report?]) -> Verdict {
    if isMadeFromHere { return .failed }
    guard !isOnlySource, !reports.contains(nil), !reports.contains(.isMaking) else {
      isLastQuestion = false
      return .open
    }
    // A region may have finished the replica between this answer and its own report, so ask once more.
    guard isLastQuestion else {
      isLastQuestion = true
      return .open
    }
    return reports.contains(.hasFailed) ? .failed : .gone
  }
}
