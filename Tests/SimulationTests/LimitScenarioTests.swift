import Catalog
import Coordinator
import Environment
import Items
import Messages
import Node
import SimulatedDisk
import Testing

@testable import Simulation

/// Narrow links, links that lose large frames, firewalls and small disks really do harm, and the cluster bears it.
@Suite struct LimitScenarioTests {
  private struct Scene {
    static let shard = ShardID(1)
    let region: TestRegion
    let table: SimulatedTable
    let faults: FaultDriver
    let leader: NodeID
    var cluster: SimulatedCluster { region.cluster }

    init() throws {
      var options = SimulationOptions(seed: 9_800)
      options.shards = 1
      options.overlayBytesMax = 16 << 20
      options.measuresDisks = true
      region = TestRegion(options)
      table = SimulatedTable(id: try region.makeTable())
      faults = FaultDriver(region.cluster, seed: 1)
      region.cluster.run(for: .milliseconds(500))
      leader = try #require(region.cluster.leaders(of: Self.shard).first)
    }

    func begin(_ faults: [Fault]) {
      self.faults.begin(FaultSchedule(faults.map { TimedFault(at: .zero, lasts: .seconds(1_000), $0) }))
      cluster.run(for: .milliseconds(3))
    }

    func put(_ key: String, bytes: Int) -> Call {
      .write(ItemWrite(key: table.row(key), action: .put(SimulatedTable.item(key, 0, bodyBytes: bytes))))
    }

    func outcomes(of calls: [Call]) -> [CallOutcome] {
      var outcomes: [CallOutcome] = []
      for call in calls { cluster.submit(call) { outcomes.append($0) } }
      #expect(cluster.run(for: .seconds(11)) { outcomes.count == calls.count })
      return outcomes
    }

    /// The simulated time until all have succeeded.
    @discardableResult func write(_ calls: [Call], sourceLocation: SourceLocation = #_sourceLocation) -> Span {
      let began = cluster.now
      for outcome in outcomes(of: calls) {
        if case .written = outcome { continue }
        Issue.record("The client is told \(outcome).", sourceLocation: sourceLocation)
      }
      return cluster.now.since(began)
    }
  }

  /// The leader sends 200 KB to each of two followers at 1 Mbit/s. That takes 3.2 s, many times an election's timeout.
  @Test func heartbeatsDoNotWaitBehindAppends() throws {
    let scene = try Scene()
    let term = scene.cluster.term(of: scene.leader, Scene.shard)
    let puts = (0..<10).map { scene.put("k\($0)", bytes: 20_000) }
    scene.begin([.narrowLinks([.node(scene.leader)], bitsPerSecond: 1_000_000)])
    #expect(scene.write(puts) > .seconds(3))
    for id in scene.cluster.nodeIDs { #expect(scene.cluster.term(of: id, Scene.shard) == term) }
    scene.faults.endAll()
    #expect(scene.write(puts) < .milliseconds(500))
  }

  @Test func largeFramesGoAroundALinkThatPassesOnlySmallOnes() throws {
    let scene = try Scene()
    scene.begin([.largeFramesLost([.coordinator(0)], [.node(scene.leader)], aboveBytes: 1_400)])
    #expect(scene.write([scene.put("small", bytes: 100)]) < .milliseconds(100))
    #expect(scene.write([scene.put("large", bytes: 2_000)]) > .milliseconds(500))
    // The small frames that pass do not lure the coordinator back.
    for _ in 0..<12 {
      scene.cluster.run(for: .milliseconds(500))
      #expect(scene.write([scene.put("large", bytes: 2_000)]) < .milliseconds(100))
    }
    #expect(scene.cluster.coordinator(0)?.nodesBehindCuts == [scene.leader])
    scene.faults.endAll()
    #expect(scene.cluster.run(for: .seconds(1)) { scene.cluster.coordinator(0)?.nodesBehindCuts == [] })
  }

  /// The mistake is that of the planted bug `refusalProvesDeath`.
  @Test(arguments: [false, true]) func readsAreStaleOnlyIfARefusalCountsAsADeath(countsAsADeath: Bool) throws {
    let scene = try Scene()
    let cluster = scene.cluster
    let rivals = RivalClients(
      SimulatedRegion(
        cluster: cluster, faults: scene.faults, table: scene.table, bundler: WriteBundler(cluster, oneIn: nil), rate: 1)
    )
    rivals.begin()
    scene.write([scene.put("a", bytes: 1)])
    scene.begin([.firewall(around: Scene.shard, coordinator: 0)])
    for id in cluster.nodeIDs where id != scene.leader && countsAsADeath {
      cluster.onNode(id) { $0.connectionFailed(to: scene.leader, hasEnded: true, now: $1) }
    }
    cluster.run(for: .seconds(2))
    #expect(cluster.leaders(of: Scene.shard).contains { $0 != scene.leader })
    #expect(rivals.judge().isEmpty != countsAsADeath)
  }

  @Test func fullDisksKeepTheirReserveForDeletes() throws {
    let scene = try Scene()
    let cluster = scene.cluster
    scene.write([scene.put("a", bytes: 100)])
    scene.begin(cluster.nodeIDs.map { .fullDisk($0, bytesLeft: cluster.disk($0).bytesUsed / 4) })
    cluster.run(for: .milliseconds(500))
    guard case .failed(.throttled(let text))? = scene.outcomes(of: [scene.put("b", bytes: 100)]).first else {
      throw TestFailure(text: "A put uses the reserve.")
    }
    #expect(text.hasPrefix("The disk is full on "))
    scene.write([.write(ItemWrite(key: scene.table.row("a"), action: .delete))])
    scene.faults.endAll()
    cluster.run(for: .milliseconds(500))
    scene.write([scene.put("b", bytes: 100)])
  }
}
