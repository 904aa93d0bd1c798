import Client
import Testing

extension RealProcesses {
  @Suite(.serialized, .sideBySide) struct MissedReplacement {
    private static let topology = """
      regions:
        - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: us-c1}]}
        - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: e1}], coordinators: [{name: eu-c1}]}
      """

    /// The change goes from the paused node to the new one, and is read through the paused coordinator.
    @Test func pausedProcessesFindARegionWhoseNodesWereAllReplaced() async throws {
      try await TestCluster.run(topologyText: Self.topology) { cluster in
        let http = HTTPClient()
        let table = try await ReplicatedTable(cluster, http)
        for name in ["n1", "eu-c1"] { #expect(try cluster.cluster("pause", name).code == 0) }
        let replaced = try cluster.cluster("replace", "e1", "--with", "f1")
        #expect(replaced.code == 0, "\(replaced.errors)")
        for name in ["n1", "eu-c1"] { #expect(try cluster.cluster("resume", name).code == 0) }
        try await table.put(table.us, "late", "1")
        try await table.until("the change has arrived") { (try? await table.items(table.eu))?["late"] == "1" }
        await http.shutDown()
      }
    }
  }
}
