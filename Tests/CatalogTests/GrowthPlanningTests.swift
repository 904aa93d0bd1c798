import Catalog
import Environment
import Messages
import Testing

/// Splits, moves, repairs and changes of the number of replicas, in any order.
@Suite struct GrowthPlanningTests {
  private struct Region {
    var members: ClusterMembers
    var map: ShardMap
    let zones: UInt32

    init(nodes: UInt32, shards: Int, zones: UInt32 = 0) {
      let all = (1...nodes).map { Self.member($0, zones) }
      map = ShardMap.initial(shards: shards, nodes: all.map(\.node), replication: 3)
      members = ClusterMembers(first: all, metadata: all.prefix(3).map(\.node), map: map)
      members.isExtended = true
      self.zones = zones
    }

    private static func member(_ node: UInt32, _ zones: UInt32) -> Member {
      Member(node: NodeID(node), name: "n\(node)", address: "", zone: zones == 0 ? "" : "z\(node % zones)")
    }

    var newcomer: Member { Self.member(members.nodeMax.rawValue + 1, zones) }

    mutating func ask(_ request: MemberRequest) { take(try? members.changed(by: request, in: map)) }

    mutating func advance(_ split: ShardSplit) {
      take(members.following([split.reaching(.init(rawValue: split.phase.rawValue + 1) ?? .retired)]))
    }

    mutating func take(_ next: ClusterMembers?) {
      guard let next, next != members else { return }
      #expect(next.version == members.version + 1)
      #expect(Set(next.moves.map(\.shard)).count == next.moves.count)
      #expect(!next.moves.contains { next.isSplitting($0.shard) || next.target(of: $0.shard).isEmpty })
      let nodes = Set(next.members.map(\.node))
      #expect(next.places.allSatisfy { nodes.isSuperset(of: next.holders(of: $0.shard)) })
      members = next
      map.follow(next)
    }

    mutating func markDead(_ nodes: UInt32...) { take(members.withDead(nodes.map { NodeID($0) })) }

    /// Ends the moves that have a living destination and a living majority.
    mutating func moveWhatCan() {
      let dead = members.deadNodes
      while let move = members.moves.first(where: { move in
        !dead.contains { $0 == move.to } && members.nodes(of: move.shard).count(where: dead.contains) < 2
      }) {
        take(members.moved([move]))
      }
    }

    mutating func settle() {
      while let split = members.splitsUnderWay.first { advance(split) }
      for _ in 0..<1_000 where !members.moves.isEmpty || members.plan != nil { take(members.moved()) }
      while let next = members.balanced() {
        take(next)
        take(members.moved())
      }
      #expect(members.plan == nil && !members.members.contains { $0.isLeaving })
      #expect(members.places.allSatisfy { Set($0.nodes).count == members.replication })
      #expect(members.plannedShards == map.shards.count)
      let open = map.shards.flatMap(\.nodes) + members.nodes(of: .metadata)
      let shares = members.members.map { member in open.count { $0 == member.node } }.sorted()
      let zoneCount = min(members.replication, Set(members.members.map(\.zone)).count)
      #expect(zones > 0 || shares[shares.count - 1] - shares[0] <= 1)
      #expect(members.places.allSatisfy { Set($0.nodes.map { members.member($0)?.zone }).count == zoneCount })
    }
  }

  @Test(arguments: UInt64(0)..<24, [false, true]) func anyCourseEndsEvenAndWhole(seed: UInt64, nodesDie: Bool) throws {
    var random = SeededRandom(seed: seed)
    func any<Element>(_ list: [Element]) -> Element { list[Int(random.below(UInt64(list.count)))] }
    var region = Region(nodes: any([3, 5]), shards: any([1, 4]), zones: any([0, 0, 2, 3]))
    for _ in 0..<150 {
      let (members, splits) = (region.members, region.members.splits.filter { $0.phase < .retired })
      switch random.below(20) {
      case 0: region.ask(.add(region.newcomer))
      case 1: region.ask(.drain(any(members.members).node))
      case 2: region.ask(.replace(any(members.members).node, by: region.newcomer))
      case 3: region.ask(.replicate(any([1, 3, 5])))
      case 4, 5: region.ask(.splitWithin(any(region.map.shards).id, shardsMax: 12))
      case 6: region.take(members.following(splits.filter { $0.phase == .preparing }.map { $0.reaching(.abandoned) }))
      case 7...12 where !splits.isEmpty: region.advance(any(splits))
      case 13 where nodesDie: region.take(members.withDead(members.deadNodes + [any(members.members).node]))
      case 14 where nodesDie: region.take(members.withDead(Array(members.deadNodes.dropFirst())))
      default: region.take(members.moves.isEmpty ? members.balanced() : members.moved([any(members.moves)]))
      }
      #expect(try ClusterMembers(region.members.encode()) == region.members)
    }
    region.take(region.members.withDead([]))
    region.settle()
    #expect(region.map.shards.count <= 12)
  }

  @Test func aLargeRegionMovesManyReplicasAtOnceButFewToEachNode() {
    var region = Region(nodes: 50, shards: 1_000)
    region.ask(.drain(NodeID(7)))
    #expect(region.members.moves.count == 32)
    region.settle()
    region.ask(.add(region.newcomer))
    #expect(region.members.moves.count == 3 && region.members.movesLeft == 60)
    region.settle()
  }

  @Test func aRepairBeginsWithTheMetadataGroupAndKeepsZonesApart() {
    var region = Region(nodes: 6, shards: 30, zones: 3)
    region.markDead(1)
    #expect(region.members.move == .init(shard: .metadata, from: NodeID(1), to: NodeID(4)))
    region.moveWhatCan()
    #expect(region.members.replicasOnDeadNodes == 0)
    #expect(region.members.plan == nil && region.members.criticalZones.isEmpty)
  }

  @Test func shardsWithoutAMajorityHoldUpNoOtherRepair() throws {
    var region = Region(nodes: 5, shards: 60)
    region.markDead(4)
    region.markDead(4, 5)
    region.moveWhatCan()
    let members = region.members
    #expect(Set(members.places.map { $0.nodes.count(where: members.deadNodes.contains) }) == [0, 2])
    let text = try #require(members.repairText(of: members.members[3]))
    #expect(text.hasPrefix("n4 counts as dead, and some of its shards have no majority"))
    region.markDead(4)
    region.moveWhatCan()
    #expect(region.members.replicasOnDeadNodes == 0)
  }

  @Test(arguments: [false, true]) func aDrainAndARepairGoOnTogether(drainsFirst: Bool) {
    var region = Region(nodes: 5, shards: 10)
    if !drainsFirst { region.markDead(4) }
    region.ask(.drain(NodeID(1)))
    region.markDead(4)
    region.moveWhatCan()
    #expect(region.members.plan == nil && region.members.member(NodeID(1)) == nil)
    #expect(region.members.places.allSatisfy { $0.nodes == [NodeID(2), NodeID(3), NodeID(5)] })
  }

  @Test func aRepairWithoutASpareNodeGoesOnWithANewOne() {
    var region = Region(nodes: 4, shards: 1)
    region.markDead(1)
    region.markDead(1, 4)
    region.moveWhatCan()
    #expect(region.members.replicasOnDeadNodes == 2)
    region.ask(.add(region.newcomer))
    region.moveWhatCan()
    #expect(region.members.plan == nil && region.members.replicasOnDeadNodes == 0)
  }

  @Test func aDrainThatNeedsADeadNodeIsRefused() {
    var region = Region(nodes: 4, shards: 2)
    region.markDead(4)
    region.moveWhatCan()
    #expect(throws: MemberRefusal.self) { try region.members.changed(by: .drain(NodeID(1))) }
  }

  @Test func aReplacementIsNotTakenForAnotherNodesRepair() {
    var region = Region(nodes: 3, shards: 2)
    region.markDead(1)
    region.ask(.replace(NodeID(2), by: region.newcomer))
    region.moveWhatCan()
    #expect(region.members.plan == nil && region.members.member(NodeID(2)) == nil)
  }

  @Test func aDrainBeginsNoMoveOfAShardWithoutAMajority() {
    var region = Region(nodes: 5, shards: 60)
    region.markDead(4, 5)
    region.ask(.drain(NodeID(4)))
    region.moveWhatCan()
    let members = region.members
    #expect(members.moves.isEmpty && members.plan?.kind == .drain)
    #expect(Set(members.places.map { $0.nodes.count(where: members.deadNodes.contains) }) == [0, 2])
  }

  @Test func aFifthSplitWaits() {
    var region = Region(nodes: 3, shards: 5)
    for shard in region.map.shards.prefix(4) { region.ask(.split(shard.id)) }
    let refusal = #expect(throws: MemberRefusal.self) {
      try region.members.changed(by: .split(ShardID(5)), in: region.map)
    }
    #expect(refusal?.isPassing == true)
  }
}
