import Messages

extension FeedState {
  /// The newest change of the table's chain. In a child without changes of its own, that is its parent's last one.
  public var archiveEnd: UInt64 { max(end, archive?.cursor ?? 0) }

  /// A child goes on with the chain and the bases, from the end of this feed. The parent stores the changes up to there.
  ///
  /// If the first base is unfinished, each child makes its own. So the archive needs no item of a closed shard.
  func inheritedArchive(isFirstChild: Bool) -> ArchiveProgress? {
    guard var progress = archive else { return nil }
    (progress.cursor, progress.cursorBytes) = (archiveEnd, 0)
    progress.firstBase?.size.halve(roundingUp: isFirstChild)
    progress.newestBase?.size.halve(roundingUp: isFirstChild)
    return progress
  }
}
