import Client
import Foundation
import Items
import Testing

extension RealProcesses {
  @Suite(.serialized, .sideBySide) struct Transfers {
    /// The second run has the same seed. It would lose every write if it used the tokens of the first.
    @Test func transfersAreSerialisableRunAfterRun() async throws {
      try await TestCluster.run { cluster in
        let file = cluster.data + "/transfers.jsonl"
        defer { try? FileManager.default.removeItem(atPath: file) }
        for _ in 1...2 {
          let load = try TestCluster.gantry([
            "load", "--endpoint", "http://\(try cluster.endpoint().authority)", "--workload", "transfer", "--set",
            "groups=5", "--clients", "4", "--operations", "300", "--history", file,
          ])
          try #require(load.code == 0, "\(load.errors)\(load.output)")
          let check = try TestCluster.gantry(["load", "check", "--json", file])
          #expect(try check.json["verdict"]?.text == "serializable", "\(check.output)")
        }
      }
    }
  }
}
