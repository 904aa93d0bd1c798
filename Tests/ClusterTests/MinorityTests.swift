import Client
import Items
import Testing

extension RealProcesses {
  @Suite(.serialized, .sideBySide) struct Minority {
    private let ids = (0..<12).map { "k\($0)" }

    /// Both sides have a coordinator, so a client of either can ask.
    @Test func theMinorityStopsAnsweringTheMajorityGoesOnAndAllAgreeAfterHealing() async throws {
      try await TestCluster.run(topology: "ha") { cluster in
        let http = HTTPClient()
        let majority = DynamoClient(endpoint: try cluster.endpoint(of: "c2"), http: http)
        let minority = DynamoClient(
          endpoint: try cluster.endpoint(of: "c1"), http: http, retries: .none, timeoutMs: 15_000)
        try await majority.createTable(named: "things", request: Requests.createTable("things"))
        for id in ids { _ = try await minority.call("PutItem", body: Requests.put("things", id: id, value: "old")) }

        let cut = try cluster.cluster("partition", "n1,c1", "n2,n3,c2", "--json")
        #expect(cut.code == 0, "\(cut.errors)")
        #expect(try cut.json["faults"]?["partition"]?[0]?[1]?.text == "c1")
        for id in ids { _ = try await majority.call("PutItem", body: Requests.put("things", id: id, value: "new")) }
        #expect(await answered(minority) == [])
        #expect(try cluster.status()["faults"]?["partition"]?.elements?.count == 2)

        #expect(try cluster.cluster("heal").output.contains("all links are restored"))
        #expect(try cluster.status()["faults"]?["partition"]?.elements?.isEmpty == true)
        let patient = DynamoClient(endpoint: try cluster.endpoint(of: "c1"), http: http)
        for id in ids {
          let answer = try JSONValue(parsing: try await patient.call("GetItem", body: Requests.get("things", id: id)))
          #expect(answer["Item"]?["value"]?["S"]?.text == "new")
        }
        await http.shutDown()
        try await cluster.waitUntilHealthy()
        #expect(try cluster.status("--checksums")["checksums"]?.text == "equal")
      }
    }

    /// The strong reads and writes, one of each for every id, that were answered; all are under way at once.
    private func answered(_ client: DynamoClient) async -> [String] {
      await withTaskGroup(of: String?.self) { group in
        for id in ids {
          group.addTask {
            let answer = try? await client.call("GetItem", body: Requests.get("things", id: id))
            return answer.map { "get \(id): \(String(decoding: $0, as: UTF8.self))" }
          }
          group.addTask {
            let answer = try? await client.call("PutItem", body: Requests.put("things", id: "m-\(id)", value: "lost"))
            return answer.map { _ in "put m-\(id)" }
          }
        }
        return await group.reduce(into: []) { found, answer in if let answer { found.append(answer) } }
      }
    }
  }
}
