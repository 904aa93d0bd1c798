internal import Admin
internal import Client
internal import Load
internal import Losses
internal import Settings
internal import Topology

/// What a drill would destroy in a cluster or at an endpoint that is not its own.
struct DrillLosses {
  static let advice = "Run the drill without --data, on a cluster of its own"

  let drill: Drill

  /// Also returns the workload, which may have moved to tables of its own. Nil around a command.
  func ofLoad(at endpoints: [Endpoint], _ region: String, besides others: [Ledger.End] = []) async throws
    -> (workload: Workload, choice: TableChoice)?
  {
    guard !drill.hasCommand else { return nil }
    var plan = try DrillCourse.plan(of: drill, endpoints, region)
    plan.wire.targets += others.map { RegionalEndpoint(region: $0.region, endpoint: $0.endpoint) }
    // The mirror, and a rule that names the usual table, would not follow.
    let named = drill.writableTables + drill.timeline.compactMap { ($0.fault as? InjectErrors)?.rule.table }
    let mustStay = drill.asks(.sinkEqual) || plan.workload.tables.contains { named.contains($0.name) }
    let choice = try await plan.chooseTables(prepares: true, mayMove: !mustStay, unnamed: reason)
    return (plan.workload, choice)
  }

  func ofMessages(_ view: ClusterView, in cluster: DrilledCluster) throws -> [Loss] {
    guard !drill.hasCommand, drill.load.messages > 0, view.mirror != nil, let table = try cluster.gatewayTable(view)
    else {
      return []
    }
    return [Loss(.overwrite, "the worklists of the table \(table) with made-up patients", reason(table))]
  }

  /// Targets are those of this moment. A ``DamagingFault`` checks again before it damages files.
  func ofFaults(_ view: ClusterView, _ files: NodeFiles, in folder: DataFolder) -> [Loss] {
    drill.timeline.flatMap { (try? $0.fault.resolved(in: view))?.losses(of: files, in: folder) ?? [] }
  }

  private func reason(_ table: String) -> Loss.Reason {
    if drill.writableTables.contains(table) { return .named }
    return .lastCopy(
      advice:
        "the table is not the drill's. Let the drill start a cluster of its own, or allow it with --write-to \(table)")
  }
}
