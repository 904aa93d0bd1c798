/// What an entry says besides its status. Regions of an earlier release read these entries too, so the marks stand in
/// ``addedAtMs``: there they count as a time long ago.
extension TableReplica {
  /// The entry waits for another region: see ``isAwaited`` and ``isAnnounced``.
  static let waitMark: UInt64 = 1
  /// The table was made here together with this replica.
  static let madeWithTableMark: UInt64 = 2

  /// This region's table is new, and waits for the items of that region.
  public var isAwaited: Bool { status == .creating && addedAtMs == Self.waitMark }

  /// The replica was asked for here, so this region makes its table. No other region does.
  public var isMadeFromHere: Bool { status == .creating && addedAtMs > Self.waitMark }

  /// The replica was given up, and this region has told all others. They may still be telling each other.
  public var isAnnounced: Bool { status == .deleting && addedAtMs == Self.waitMark }

  /// Moves on to a status in which the entry waits for nothing.
  mutating func end(as next: RegionReplicaStatus) {
    if addedAtMs == Self.waitMark { addedAtMs = 0 }
    status = next
  }
}
