internal import Client
internal import OS
internal import ServiceKit
package import Topology

/// What is wrong with the services of a cluster that has started.
package struct ServiceTrouble: Sendable {
  /// Long, because a busy machine must not fail a start.
  private static let patienceSeconds = 60

  private let folder: DataFolder
  private let cluster: ClusterDescription?

  package init(of folder: DataFolder) {
    self.folder = folder
    cluster = try? ClusterDescription.load(folder)
  }

  package var ports: [String] {
    guard let cluster else { return [] }
    return (try? ClusterState.load(folder))?.portClaims.compactMap { $0.finding(in: cluster).text } ?? []
  }

  /// Tiers and archives that fail, and running services that do not tell of theirs.
  package func stores() async -> [String] {
    var problems: [String] = []
    for keeper in cluster?.processes ?? [] where keeper.role.service?.duty == .stores && keeper.state(in: folder) == .up
    {
      guard let report = await HTTPClient.during({ await health(of: keeper, $0) }) else {
        let logs = folder.command("logs \(keeper.name)")
        problems.append("\(keeper.name) does not tell whether its stores work; see: \(logs)")
        continue
      }
      problems += report.stores.compactMap { report.problem(of: $0) }.map { "\(keeper.name) is not ready: \($0)" }
    }
    return problems
  }

  /// Waits until each check has had a result.
  private func health(of process: DescribedProcess, _ http: HTTPClient) async -> HealthReport? {
    guard let endpoint = process.adminEndpoint else { return nil }
    let deadline = ContinuousClock.now + .seconds(Self.patienceSeconds)
    while ContinuousClock.now < deadline, process.state(in: folder) != .down, !Task.isCancelled {
      let started = try? await http.get("/startedz", from: endpoint, timeoutMs: 1_000 * Self.patienceSeconds)
      if started?.status == 200, let report = await StatusReader(folder).health(of: [process], http)[process.name] {
        return report
      }
      try? await TaskTimer.sleep(for: .milliseconds(200))
    }
    return nil
  }
}
