import Catalog
package import Coordinator
import Environment
package import Messages

/// Writes of a job to a table that clients use. None may take effect after the job has reported its end.
extension CoordinatorJob {
  /// Sends the writes at once. The outcomes are in their order.
  package func write(_ writes: [ItemWrite]) throws(JobInterruption) -> [CallOutcome] {
    let outcomes: [CallOutcome] = try calls(numbers.number(writes.map(Call.write)))
    for case .failed(.outcomeUnknown) in outcomes { numbers.hasStrayWrites = true }
    return outcomes
  }

  /// Makes every shard refuse the job's writes that are still under way, also those of an earlier holder.
  ///
  /// False if a shard did not answer in time, or if the lease is lost.
  func fenceWrites() -> Bool {
    guard numbers.hasStrayWrites else { return true }
    // It names no table, so a shard logs it and then refuses it. Only its number counts.
    let nothing: LoadItems = LoadItems(table: .shardState, settingsVersion: 0, rows: [])
    let start: Instant = site.clock.now
    var fenced: Set<ShardID> = []
    while holdsLease, site.clock.now.since(start) < .milliseconds(JobLimits.stallMs) {
      // Children inherit a fence. If their parent closes without it, the next map names them.
      let open = (catalog.shardMap?.shards ?? []).map(\.id).filter { !fenced.contains($0) }
      let outcomes = submit(numbers.number(open.map { .load(nothing, into: $0) }))
      fenced.formUnion(zip(open, outcomes).filter { Self.isLogged($1) }.map(\.0))
      if fenced.isSuperset(of: open) { return true }
      Self.sleep(milliseconds: 50)
    }
    return false
  }

  private static func isLogged(_ outcome: CallOutcome) -> Bool {
    guard case .failed(let failure) = outcome else { return true }
    return failure == .unknownTable
  }
}
