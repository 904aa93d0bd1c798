import Catalog
import Environment
import Messages
import Testing

@testable import Node

/// One of three members was wiped and is not filled yet. It has forgotten the other nodes. These die, and one of them starts
/// without its disk. That disk is the only way back to a majority, so the node must wait for it.
struct UnfilledWitnessTests {
  struct Case: Sendable {
    /// How many founders were replaced before.
    let replaced: Int
    /// Positions among the three members.
    let wiped: Int
    let diskless: Int
    /// How long the wiped node runs beside the other two.
    let ticks: Int
    let restartsWiped: Bool
  }

  static let cases: [Case] = {
    var cases: [Case] = []
    for replaced in 0...2 {
      for (wiped, diskless) in [(0, 2), (2, 0), (2, 1)] {
        for ticks in [0, 150] {
          for restarts in [false, true] {
            cases.append(
              Case(replaced: replaced, wiped: wiped, diskless: diskless, ticks: ticks, restartsWiped: restarts))
          }
        }
      }
    }
    return cases
  }()

  /// Returns the three members.
  private func replaceFounders(_ count: Int, of cluster: TestCluster) throws -> [TestNode] {
    for dead in cluster.nodes.suffix(count) {
      dead.kill()
      let node: TestNode = cluster.addNode()
      try node.start(seed: UInt64(node.id.rawValue))
      let request: MemberRequest = .replace(
        dead.id, by: Member(node: node.id, name: "\(node.id)", address: "\(node.id):1"))
      _ = cluster.ask(.changeMembers(request.encode()), shard: .metadata)
      let isReplaced: Bool = cluster.run(ticks: 4_000) {
        node.running.members.map { $0.plan == nil && $0.member(dead.id) == nil } ?? false
      }
      try #require(isReplaced)
    }
    let members: [TestNode] = cluster.nodes.filter { $0.node != nil }
    for member in members { member.configuration.nodes = members.map(\.id) }
    return members
  }

  @Test(arguments: cases)
  func aNodeWithoutItsDiskWaits(_ given: Case) throws {
    let cluster: TestCluster = TestCluster()
    try cluster.start()
    _ = try cluster.makeTable()
    let members: [TestNode] = try replaceFounders(given.replaced, of: cluster)
    let (wiped, diskless): (TestNode, TestNode) = (members[given.wiped], members[given.diskless])

    cluster.isDelivered = { from, to, _ in from != wiped.id && to != wiped.id }
    wiped.replaceDisk()
    try wiped.start()
    try #require(cluster.run { wiped.running.incarnation > 0 })
    _ = cluster.run(ticks: given.ticks)

    for member in members where member !== wiped { member.kill() }
    if given.restartsWiped {
      wiped.kill()
      try wiped.start(seed: 9)
    }
    diskless.replaceDisk()
    try diskless.start()
    #expect(!cluster.run(ticks: 300) { diskless.running.incarnation > 0 })
  }
}
