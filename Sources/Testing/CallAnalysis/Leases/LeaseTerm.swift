/// The time in which one run of an instance held a lease, and then perhaps still believed so.
struct LeaseTerm: Sendable {
  let take: InstanceAccess
  /// The take got no answer, or one so late that another run may have taken the lease after it.
  let isUnsure: Bool
  /// The take or the latest renewal.
  private(set) var last: InstanceAccess
  /// The write of another run that ended it.
  var displacedBy: InstanceAccess?
  /// The sender of `displacedBy` had lost the lease, and wrote it without a condition.
  var wasOverwritten = false
  /// When the run gave the lease up, or took it anew.
  var claimEnd = Double.infinity
  var isReleased = false
  private(set) var wasOnlyRenewed = false
  private var longestRenewalGap = 0.0

  init(_ take: InstanceAccess, isUnsure: Bool = false) {
    self.take = take
    self.isUnsure = isUnsure
    last = take
  }

  var actor: InstanceRun { take.actor }
  var lease: Int { take.item }
  var end: Double { min(claimEnd, displacedBy?.to ?? .infinity) }

  func isLost(at seconds: Double) -> Bool { displacedBy.map { $0.to < seconds } ?? false }

  mutating func renew(by write: InstanceAccess) {
    wasOnlyRenewed = wasOnlyRenewed || write.onlyRenews(last)
    longestRenewalGap = max(longestRenewalGap, write.from - last.from)
    last = write
  }

  /// Whether it was displaced before its own expiry, or while its renewals still came on time.
  var wasCutShort: Bool {
    guard let rival = displacedBy, rival.to < claimEnd else { return false }
    // Only the rival's condition tells an expiry from a time to live.
    let length = rival.access.tested.compactMap(last.secondsAhead).max() ?? 0
    return rival.to - last.from < max(length - InstanceAccess.clockStepSeconds, longestRenewalGap)
  }
}
