import Catalog
import Environment
import Messages
import Testing

/// Splits, moves and changes of the number of replicas, in any order.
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

  @Test(arguments: UInt64(0)..<24) func anyCourseEndsEvenAndWhole(seed: UInt64) throws {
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
      default: region.take(members.moves.isEmpty ? members.balanced() : members.moved([any(members.moves)]))
      }
      #expect(try ClusterMembers(region.members.encode()) == region.members)
    }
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

  @Test func aFifthSplitWaits() {
    var region = Region(nodes: 3, shards: 5)
    for shard in region.map.shards.prefix(4) { region.ask(.split(shard.id)) }
    let refusal = #expect(throws: MemberRefusal.self) {
      try region.members.changed(by: .split(ShardID(5)), in: region.map)
    }
    #expect(refusal?.isPassing == true)
  }

  @Test func anEarlierReleaseGetsThePlacesInItsOwnForm() throws {
    var region = Region(nodes: 5, shards: 4)
    var catalog = Catalog()
    _ = catalog.apply(.initialise(region.map))
    region.ask(.replicate(5))
    #expect(catalog.apply(.changeMembers(region.members)) == .done)
    let plain = try #require(try Catalog(catalog.withPlainMembers.encode()).members)
    #expect(!plain.isExtended && plain.plan == nil && plain.moves == [] && plain.places == region.members.places)
  }
}
