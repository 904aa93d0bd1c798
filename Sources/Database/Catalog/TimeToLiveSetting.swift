import Items

/// A table's time to live, with the time of its last change. Regions compare this apart from their other shared settings.
/// Otherwise an unrelated change in one region could switch time to live on again, and items would be deleted.
struct TimeToLiveSetting: Comparable {
  /// Nil if it is off.
  var attribute: [UInt8]?
  var changedAtMs: UInt64

  /// The later change is higher. Of two at one time, the one that switches it off is higher.
  static func < (left: TimeToLiveSetting, right: TimeToLiveSetting) -> Bool {
    guard left.changedAtMs == right.changedAtMs else { return left.changedAtMs < right.changedAtMs }
    guard let first: [UInt8] = left.attribute else { return false }
    return right.attribute.map { ByteOrder.precedes(first, $0) } ?? true
  }
}

extension TableDefinition {
  var timeToLiveSetting: TimeToLiveSetting {
    get { TimeToLiveSetting(attribute: timeToLive, changedAtMs: details.timeToLiveChangedAtMs ?? 0) }
    set {
      timeToLive = newValue.attribute
      details.timeToLiveChangedAtMs = newValue.changedAtMs > 0 ? newValue.changedAtMs : nil
    }
  }

  /// Gives a change of the time to live a time above that of the setting which it replaces.
  mutating func dateTimeToLive(since old: TableDefinition, atMs: UInt64) {
    guard timeToLive != old.timeToLive else { return }
    details.timeToLiveChangedAtMs = max(atMs, old.timeToLiveSetting.changedAtMs + 1)
  }
}
