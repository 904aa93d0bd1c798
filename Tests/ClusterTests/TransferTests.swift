import Foundation
import Items
import Testing

extension RealProcesses {
  @Suite(.serialized) struct Transfers {
    @Test func transfersStaySerialisableWhenALeaderDies() async throws {
      try await TestCluster.run { cluster in
        let file = cluster.data + "/transfers.yaml"
        let drill = """
          title: Transfers
          load: {workload: transfer, set: [groups=8], rate: 100, duration: 4s, answer_within: 60s}
          timeline: [{at: 1s, fault: kill, target: leader, duration: 1s}]
          expect: {serializable: true, converged_within_s: 60}
          """
        try drill.write(toFile: file, atomically: true, encoding: .utf8)
        defer { try? FileManager.default.removeItem(atPath: file) }
        let run = try TestCluster.gantry(["drill", file, "--json", "-", "--data", cluster.data])
        try #require(run.code == 0, "\(run.errors)")
        #expect(try run.json["verdict"]?.text == "held")
      }
    }
  }
}
