internal import Admin
internal import Synchronization

/// What a look at the cluster shows of a fault. The command that breaks something is not asked whether it did: its word
/// proves nothing.
struct ClusterObservation: Sendable {
  var cluster: ClusterCondition
  /// By the readers of the fault `scan`, so far.
  var pagesScanned = 0
  /// Those of the fault `flood` that run now.
  var floodClients = 0
  /// ``ClusterSecret/mark(in:)``.
  var secrets: [ClusterSecret: Int] = [:]
  /// The one whose loss was seen.
  var disaster: (any Disaster)?
  var commandKills = 0
  var shardChanges: [String: Int] = [:]
}

extension DrilledCluster {
  func look() throws -> ClusterObservation {
    var seen: ClusterObservation = ClusterObservation(
      cluster: try ClusterCondition(of: folder), pagesScanned: readers.finding.pages, floodClients: flood.count)
    for secret in ClusterSecret.allCases { seen.secrets[secret] = secret.mark(in: folder) }
    seen.disaster = restore.struck
    seen.commandKills = command.kills
    seen.shardChanges = shardChanges.counts.withLock { $0 }
    return seen
  }
}
