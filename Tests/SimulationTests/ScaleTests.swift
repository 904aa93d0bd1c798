import Environment
import Simulation
import Testing

@Suite struct ScaleTests {
  private func messages(shards: Int, rate: Int) throws -> Int {
    let run = ScaleRun(nodes: 3, shards: shards, seed: 1)
    let costs = try run.measure(for: .seconds(1), callsPerSecond: rate) { 0 }
    #expect(costs.allSatisfy { $0.replicas == shards + 1 && ($0.resting == $0.replicas) == (rate == 0) })
    #expect(run.calls.failed == 0 && abs(run.calls.succeeded - rate) <= 1)
    return costs.reduce(0) { $0 + $1.consensusMessages }
  }

  @Test func idleMessagesDependOnlyOnThePairsOfNodes() throws {
    // Six directions, each with a beat and its answer every 60 ms.
    let beatsMax = 6 * 2 * 17
    #expect(try (1...beatsMax).contains(messages(shards: 20, rate: 0)))
    #expect(try messages(shards: 4, rate: 40) > beatsMax)
  }
}
