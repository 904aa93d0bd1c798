import Catalog

/// A replica that was asked for in this region, and what became of its table.
struct ReplicaOrder {
  enum State {
    case open
    /// It is not made a second time, because the first may have got items already.
    case made
    /// The region still has a replica that was removed while its disks were away. It may hold items that were deleted since.
    case foundEarlierReplica
  }

  let uniqueID: [UInt8]
  let region: String
  let atMs: UInt64
  /// Answers up to this question may be about an earlier replica.
  let lastTaskBefore: UInt64
  var state: State = .open

  /// The region has answered with its table.
  mutating func see(_ table: Table, task: UInt64) {
    guard state == .open, task > lastTaskBefore else { return }
    // A new table waits for this region, unless an earlier leader here has reported already.
    let isOld: Bool = !table.awaitsItems && table.createdAtMs < atMs
    state = isOld ? .foundEarlierReplica : .made
  }
}
