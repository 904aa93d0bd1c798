internal import ServiceKit
internal import Supervisor
internal import Topology

/// The checks that the supervisor answers for. They only read small files, so they also work without it.
enum FolderHealth {
  static func findings(_ folder: DataFolder, _ cluster: ClusterDescription) -> [HealthFinding] {
    var findings: [HealthFinding] = []
    findings += (try? ClusterState.load(folder))?.portClaims.map { $0.finding(in: cluster) } ?? []
    findings += folder.backupFindings(cluster)
    findings += PostgresBackup(folder).findings
    findings += folder.ownerFindings
    findings.append(KnownLoss(folder, cluster).finding)
    findings.append(UnfinishedErasure(folder, cluster).finding)
    return findings
  }
}
