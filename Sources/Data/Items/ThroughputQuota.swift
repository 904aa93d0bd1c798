/// AWS's default quota on the throughput of a table or index (*Service, account, and table quotas*, Developer Guide).
package enum ThroughputQuota {
  /// Capacity units, for reads and for writes.
  package static let unitsMax = 40_000
}
