import Catalog
import Environment
import Messages
import Replicas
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

  /// The witness has its data, but it was down while the other node was added.
  @Test func aMemberThatMissedTheMovesKeepsAnAddedNodeWaiting() throws {
    let cluster: TestCluster = TestCluster(shards: 4)
    try cluster.start()
    _ = try cluster.makeTable()
    let witness: TestNode = cluster.nodes[1]
    witness.kill()
    let added: TestNode = cluster.addNode()
    try added.start(seed: 4)
    _ = cluster.ask(
      .changeMembers(MemberRequest.add(Member(node: added.id, name: "n4", address: "n4:1")).encode()), shard: .metadata)
    try #require(cluster.run(ticks: 4_000) { added.running.replicas.contains { $0.leader != nil } })

    for node in cluster.nodes { node.kill() }
    try witness.start(seed: 9)
    added.replaceDisk()
    try added.start()
    #expect(!cluster.run(ticks: 300) { added.running.incarnation > 0 })
    #expect(added.running.identity.waitingFor?.contains("put their data directories back") == true)

    // With a leader, the member learns which groups have moved.
    for node in [cluster.nodes[0], cluster.nodes[2]] { try node.start(seed: 10 + UInt64(node.id.rawValue)) }
    cluster.linkAll()
    #expect(cluster.run(ticks: 2_000) { added.running.incarnation > 0 })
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
