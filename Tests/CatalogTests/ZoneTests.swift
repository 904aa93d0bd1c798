import Catalog
import Messages
import Testing

/// Replicas of one group lie in different zones, whichever change brought them there.
@Suite struct ZoneTests {
  private func member(_ node: Int, _ zone: String) -> Member {
    Member(node: NodeID(UInt32(node)), name: "n\(node)", address: "10.0.0.\(node):7100", zone: zone)
  }

  /// A new cluster with one node for each letter, in the zone of that name.
  private func founded(_ zones: String, shards: Int = 6, replication: Int = 3) throws -> ClusterMembers {
    let named: [Member] = zones.enumerated().map { member($0 + 1, String($1)) }
    let nodes: [NodeID] = named.map(\.node)
    let first: ClusterMembers = ClusterMembers(
      first: (1...named.count).map { member($0, "") },
      metadata: ShardMap.placement(0, nodes: nodes, replication: replication),
      map: ShardMap.initial(shards: shards, nodes: nodes, replication: replication))
    let zoned: ClusterMembers = try #require(first.zoned(like: named))
    #expect(zoned.version == 1)
    return carriedOut(zoned)
  }

  private func carriedOut(_ start: ClusterMembers, each: (ClusterMembers) -> Void = { _ in }) -> ClusterMembers {
    var state: ClusterMembers = start
    for _ in 0..<start.movesLeft {
      state = state.moved()
      each(state)
    }
    #expect(state.plan == nil)
    return state
  }

  @Test(arguments: ["abc", "aabc", "aabbc", "abcab", "aaabc", "aabbcc", "aaabbbccc", "aaaaabcd"], [1, 6, 32])
  func aNewClusterSurvivesAnyZone(zones: String, shards: Int) throws {
    let members: ClusterMembers = try founded(zones, shards: shards)
    #expect(members.criticalZones.isEmpty && members.zoned(like: members.members) == nil)
    for place: ClusterMembers.GroupNodes in members.places {
      #expect(Set(place.nodes.map { members.member($0)?.zone }).count == 3)
    }
    for zone: Character in zones {
      let counts: [Int] = members.members.filter { $0.zone == String(zone) }.map { members.groups(on: $0.node).count }
      #expect(counts.allSatisfy { $0 <= counts.min()! + 1 }, "Nodes of one zone hold alike.")
    }
  }

  @Test func fiveReplicasInThreeZonesAreTwoTwoAndOne() throws {
    #expect(try founded("aaabbbccc", replication: 5).criticalZones.isEmpty)
  }

  @Test func noZoneIsCriticalAtAnyStepOfAChange() throws {
    let start: ClusterMembers = try founded("aabbc")
    let requests: [MemberRequest] = [
      .add(member(6, "c")), .add(member(6, "a")), .add(member(6, "d")), .drain(NodeID(1)),
      .replace(NodeID(5), by: member(6, "c")), .replace(NodeID(1), by: member(6, "b")),
    ]
    for request: MemberRequest in requests {
      let begun: ClusterMembers = try start.changed(by: request)
      #expect(begun.movesLeft > 0)
      _ = carriedOut(begun) { #expect($0.criticalZones.isEmpty, "\(request)") }
    }
  }

  @Test func twoZonesAreCriticalUntilAThirdComes() throws {
    let two: ClusterMembers = carriedOut(try founded("aabbc").changed(by: .drain(NodeID(5))))
    #expect(two.criticalZones == ["a", "b"])
    #expect(carriedOut(try two.changed(by: .add(member(6, "c")))).criticalZones.isEmpty)
    let corrected: ClusterMembers = try two.changed(by: .add(member(4, "c")))
    #expect(corrected.version == two.version + 1 && carriedOut(corrected).criticalZones.isEmpty)
    #expect(try two.changed(by: .add(member(4, ""))) == two, "A request without a zone keeps the zone.")
  }

  @Test func zonesAreStoredOnlyWhereThereAreAny() throws {
    let members: ClusterMembers = try founded("aabbc")
    #expect(try ClusterMembers(members.encode()) == members)
    #expect(MemberRequest.add(member(4, "")).encode().last == 0, "The last byte is the earlier flag for leaving.")
  }
}
