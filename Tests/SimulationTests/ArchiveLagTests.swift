import Environment
import Messages
import Node
import SimulatedDisk
import Testing

@testable import Simulation

/// Nodes tell how long changes and backups have waited for the archive.
@Suite struct ArchiveLagTests {
  private func lags(_ test: ArchivedRegion) -> [ArchiveLag] {
    test.cluster.nodeIDs.flatMap { id in
      test.cluster.node(id)?.overview(now: test.cluster.machine(id).clock.local(test.cluster.now)).archiveLags ?? []
    }
  }

  private func seconds(_ test: ArchivedRegion) -> UInt64 { (lags(test).map(\.ageMs).max() ?? 0) / 1_000 }

  @Test func theAgeOfAChangeOutlivesEveryNode() throws {
    let test = try ArchivedRegion()
    test.cluster.run(for: .seconds(20))
    for value in 0..<20 {
      #expect(seconds(test) < 10)
      test.set(0..<5, to: value)
      test.cluster.run(for: .seconds(1))
    }
    try test.period()
    test.store.isAway = true
    test.set(0..<5, to: 1)
    test.cluster.run(for: .seconds(65))
    #expect(lags(test).contains { $0.isStalled })
    for id in test.cluster.nodeIDs { test.cluster.crash(id) }
    for id in test.cluster.nodeIDs { test.cluster.start(id) }
    test.cluster.run(for: .seconds(5))
    #expect((65...75).contains(seconds(test)) && !lags(test).contains { $0.isStalled })
    test.store.isAway = false
    test.cluster.run(for: .seconds(10))
    #expect(seconds(test) < 10)
  }

  @Test func aBackupOfAnIdleTableStallsToo() throws {
    let test = try ArchivedRegion(hasRecovery: false)
    test.store.isAway = true
    try test.backUp("b")
    test.cluster.run(for: .seconds(70))
    #expect(lags(test).contains { $0.isStalled })
  }
}
