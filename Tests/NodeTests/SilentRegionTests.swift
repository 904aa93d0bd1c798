import Environment
import Messages
import Node
import Testing

@Suite struct SilentRegionTests {
  @Test func aRegionWhoseKnownNodesAreGoneIsFoundThroughAnIntroducedOne() throws {
    let test = try TwoRegions { $0.regions = [.init(name: "r2", nodes: [NodeID(7), NodeID(8)])] }
    try test.addReplica()
    let since = try #require(test.here.running.silentSince(region: "r2"))
    #expect(!test.run(ticks: 200) { test.isReplicated })
    #expect(test.here.running.silentSince(region: "r2") == since)
    test.here.running.introduce(test.there.id, of: "r2")
    #expect(test.run { test.isReplicated && test.here.running.silentSince(region: "r2") == nil })
  }
}
