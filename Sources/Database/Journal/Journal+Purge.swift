internal import DequeModule

/// A purge replaces every file of the journal, so that no dropped entry stays on the disk. Spares go too, because a
/// segment that is used again keeps its old sectors.
extension Journal {
  /// The journal moves on to new segments. It deletes the old ones once their groups have compacted their logs.
  public func beginPurge() {
    // The segment in preparation may be a used one.
    purgedBelow = nextSequence + (preparation == nil ? 0 : 1)
  }

  public func endPurge() { purgedBelow = 0 }

  /// Whether a file is left that the purge has to delete.
  public var isPurging: Bool {
    guard purgedBelow > 0 else { return false }
    if case .purge = preparation?.work { return true }
    return (sealed.first ?? active).sequence < purgedBelow || free.contains { $0.sequence < purgedBelow }
  }

  /// Whether the purge waits for the groups of ``oldestPinned``.
  public var isPurgePinned: Bool { purgedBelow > 0 && oldestNeeded < purgedBelow }

  /// The reserve for a full disk is not touched.
  var leavesSegmentEarly: Bool { active.sequence < purgedBelow && spares.count >= configuration.sparesMin }
}
