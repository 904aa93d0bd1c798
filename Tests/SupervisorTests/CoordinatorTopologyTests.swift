import Testing

@testable import Topology

/// What a topology says of a coordinator reaches its process.
@Suite struct CoordinatorTopologyTests {
  @Test(arguments: [
    ("allowedHosts: [dynamodb-local]", "\nallowedHosts: [\"dynamodb-local\"]\n"),
    ("timeToLiveIntervalMs: 0", "\ntimeToLiveIntervalMs: 0\n"),
  ])
  func settingsReachTheProcess(setting: String, line: String) throws {
    let topology = try Topology.parse(
      """
      regions:
        - name: us-east-1
          shards: 1
          replication: 1
          nodes: [{name: n1}]
          coordinators: [{name: c1, \(setting)}]
      """, source: "t.yaml")
    var ports = PortPlan(former: nil)
    let state = ClusterState(
      cluster: String(repeating: "ab", count: 16), topology: topology.source, shape: topology.shape,
      ports: try ports.assign(topology, publicPort: 0), isLoaded: false)
    let settings = ClusterPlan(topology, state, try temporaryFolder()).processes[1].settings
    #expect(settings?.contains(line) == true)
  }
}
