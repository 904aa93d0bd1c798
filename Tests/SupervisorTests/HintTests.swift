import ServiceKit
import Testing

@testable import Admin
@testable import Topology

/// A printed command reaches the cluster that it is about.
@Suite struct HintTests {
  @Test func aServiceAdvisesARepairOfItsOwnCluster() throws {
    let folder = try temporaryFolder()
    let told = HealthReport([
      .problem("tier", "is gone (run: gantry documents repair)"), .warning("disk", "is full"), .problem("table", nil),
    ])
    let repair = HealthFinding.problem("tier", "is gone (run: gantry documents repair --data \(folder.path))")
    #expect(told.addressed(to: folder).findings == [repair, told.findings[1], told.findings[2]])
  }

  @Test func aCompactionTellsHowToRepeatItWhereThatHelps() {
    var report = CompactionReport()
    report.command = "gantry cluster compact --data d"
    report.remains = [.init(place: "archive", region: "r", tables: ["t"])]
    #expect(!report.text.contains("--data"))
    report.remains.append(.init(place: "streams", region: "r", tables: ["t"]))
    #expect(report.text.contains("\nTo compact again, run: gantry cluster compact --data d\n"))
    #expect(!report.json.contains("--data"))
  }
}
