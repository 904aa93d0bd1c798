internal import Catalog
internal import Jobs

/// The settings of a restored table that are not simply those in its list of cuts.
extension TableDefinition {
  /// Like users, policies do not go back in time. A right that was withdrawn would otherwise return.
  mutating func keepProtections(of newest: Table) {
    let ofClosedStream = newest.openStream == nil ? details.policies.filter { $0.stream != nil } : []
    details.policies = newest.currentPolicies + ofClosedStream
    deletionProtection = deletionProtection || newest.definition.deletionProtection
  }

  /// A list has later settings if an earlier release or the next leader wrote it. Their expiry could delete the restored items.
  mutating func dropExpiry(ifSetAfterMs timeMs: UInt64) {
    guard let changedAtMs = details.timeToLiveChangedAtMs, changedAtMs > timeMs else { return }
    timeToLive = nil
    details.timeToLiveChangedAtMs = nil
  }
}
