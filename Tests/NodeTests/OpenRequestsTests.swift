import Catalog
import Environment
import Messages
import Testing

@testable import Node

@Suite struct OpenRequestsTests {
  private var open = OpenRequests()
  private let now = Instant(nanoseconds: 9_000_000_000)
  private static let near = OpenRequests.Peer(node: NodeID(2))
  private static let far = OpenRequests.Peer(node: NodeID(2), region: "eu")

  private mutating func send(_ ids: ClosedRange<UInt64>, to peer: OpenRequests.Peer, after span: Span = .zero) {
    for id in ids {
      open.sent(Request(id: id, shard: ShardID(1), operation: .checksum), to: peer, now: now + span)
    }
  }

  @Test mutating func whatALinkTakesWithItIsLostOnce() {
    send(1...3, to: Self.far)
    send(4...5, to: Self.near)
    open.answered(2)
    open.linkDown(Self.far)
    let lost = open.takeLost()
    #expect(lost.map(\.requests) == [[1, 3]] && lost.first?.peer == Self.far)
    open.linkDown(Self.far)
    #expect(open.takeLost().isEmpty && open.count == 2)
    open.notSent([5], to: Self.near)
    #expect(open.takeLost().map(\.requests) == [[5]])
  }

  @Test mutating func aLateAnswerRaisesDoubtsOnceAndStillCounts() {
    send(1...1, to: Self.far)
    send(2...2, to: Self.far, after: .milliseconds(300))
    #expect(open.takeLate(now: now + .milliseconds(399)).isEmpty)
    #expect(open.takeLate(now: now + .milliseconds(400)).map(\.id) == [1])
    #expect(open.takeLate(now: now + .milliseconds(699)).isEmpty)
    #expect(open.takeLate(now: now + .milliseconds(700)).map(\.id) == [2])
    #expect(open.count == 2)
  }

  @Test mutating func whatNobodyAnswersIsForgottenInTheEnd() {
    send(1...9, to: Self.far)
    send(10...10, to: Self.far, after: .seconds(11))
    #expect(open.count == 1)
  }

  // MARK: In a node

  private func node() throws -> TestNode {
    var configuration = TestNode.configuration()
    configuration.regions = [NodeConfiguration.Region(name: "eu", nodes: [1, 2, 3].map { NodeID($0) })]
    let node = TestNode(configuration)
    node.wallTimeMs = 1_000
    try node.start()
    let id = try node.makeTable()
    #expect(node.run { node.running.catalog?.release == Catalog.newestRelease })
    let table = try #require(node.running.catalog?.table(id))
    _ = try node.command(.alter(table) { $0.replicas = ReplicaRegions(own: "us", others: ["eu"]) })
    return node
  }

  /// The leader of the other region's metadata group is known, and dies. A replica that is being made waits for its answer.
  @Test(arguments: [true, false]) func aReplicaIsMadeThoughTheLeaderThereHasDied(hasLink: Bool) throws {
    let node = try node()
    func tellsOfTheTable(_ one: (region: String, node: NodeID, request: Request)) -> Bool {
      if case .catalogCommand = one.request.operation { true } else { false }
    }
    #expect(node.run { node.regional.contains(where: tellsOfTheTable) })
    let dead = NodeID(2)
    // It answers once, so that it is known to lead.
    let first = try #require(node.regional.last)
    node.running.received(
      [Response(id: first.request.id, term: 1, answer: .catalog(nil))], from: dead, of: "eu", now: node.now)
    node.regional = []
    #expect(node.run { node.regional.contains(where: tellsOfTheTable) })
    #expect(node.regional.allSatisfy { $0.node == dead })
    node.regional = []
    if !hasLink { node.running.linkDown(dead, of: "eu") }
    let isAskedElsewhere = node.run(ticks: hasLink ? 150 : 20) {
      if !hasLink {
        for one in node.regional where one.node == dead {
          node.running.notSent([one.request.id], to: dead, of: "eu")
        }
      }
      return node.regional.contains { $0.node != dead && tellsOfTheTable($0) }
    }
    #expect(isAskedElsewhere)
  }
}
