import Coordinator
import Environment
import Messages
import Raft
import Shards
import Store
import Testing

@testable import Node
@testable import Replicas
@testable import Simulation

/// Each test begins with a region in which every group rests.
@Suite struct RestScenarioTests {
  private let cluster: SimulatedCluster
  private let table: TableID
  private let shard = ShardID(1)
  private let leader: NodeID
  private let followers: [NodeID]

  init() throws {
    var options = SimulationOptions(seed: 60)
    (options.shards, options.clocksDiffer, options.deathIsProven) = (1, true, true)
    let region = TestRegion(options)
    cluster = region.cluster
    table = try region.makeTable()
    cluster.run(for: .seconds(3))
    let leader = try #require(cluster.leaders(of: shard).first)
    self.leader = leader
    followers = cluster.nodeIDs.filter { $0 != leader }
    try #require(allRest)
  }

  private var allRest: Bool { cluster.nodeIDs.allSatisfy { cluster.node($0)?.replicasResting == 2 } }

  private var hasNewLeader: Bool { cluster.leaders(of: shard).contains { $0 != leader } }

  private func replica(_ node: NodeID) -> Replica? { cluster.node(node)?.replica(GroupID(shard)) }

  private func clock(_ node: NodeID) -> Instant { cluster.machine(node).clock.local(cluster.now) }

  /// Whether the node answers with the item without asking anybody.
  private func readsAlone(_ node: NodeID, consistent: Bool = true) -> Bool {
    var isRead = false
    cluster.visit(
      node, shard, .get(key(table, "a"), consistent: consistent), answered: { if case .item = $0 { isRead = true } },
      lost: {})
    return isRead
  }

  @Test func readsAndHealthNeedNoMessageOfTheGroup() {
    cluster.watchers[0] = { Issue.record("A resting group sent \($0.part.message).") }
    cluster.run(for: .seconds(11))
    #expect(readsAlone(leader))
    #expect(readsAlone(followers[0], consistent: false))
    for status in cluster.nodeIDs.flatMap({ cluster.node($0)?.status ?? [] }) {
      #expect(status.isHealthy && (status.stalenessMs ?? .max) < 300)
    }
    #expect(allRest)
  }

  @Test func aProposalOfAServiceWakesTheGroup() throws {
    let led = try #require(replica(leader))
    #expect(cluster.run(for: .seconds(1)) { cluster.node(leader)?.active.count == 1 })
    #expect(led.propose(.checksum))
    let last = led.raft.last
    #expect(cluster.run(for: .milliseconds(60)) { followers.allSatisfy { replica($0)?.store.applied == last } })
    #expect(cluster.run(for: .seconds(3)) { allRest && followers.allSatisfy { replica($0)?.raft.compacted == last } })
  }

  @Test(arguments: [
    ("kill", 100), ("leave", 50), ("crash", 650), ("pause", 650), ("cut", 650), ("loss", 650), ("restart", 650),
  ])
  func anotherNodeLeadsAsSoonAsWithoutRest(fault: String, withinMs: Int) {
    let term = cluster.term(of: leader, shard)
    switch fault {
    case "kill": cluster.kill(leader)
    case "leave": cluster.leave(leader)
    case "pause": cluster.pause(leader)
    case "cut": cluster.cut(cluster.apart(leader))
    case "loss": cluster.node(leader)?.losses.note(GroupID(shard), "A test says so.")
    default: cluster.crash(leader)
    }
    if fault == "restart" { cluster.start(leader) }
    #expect(
      cluster.run(for: .milliseconds(UInt64(withinMs))) {
        cluster.leaders(of: shard).contains { cluster.term(of: $0, shard) > term }
      })
  }

  @Test func aPausedLeaderHasNoLeaseBeforeItsFirstTick() {
    cluster.pause(leader)
    #expect(cluster.run(for: .seconds(2)) { hasNewLeader })
    cluster.resume(leader)
    #expect(replica(leader)?.isResting == true && !readsAlone(leader))
  }

  @Test func aLeaderWithoutAnswersStepsDown() {
    for follower in followers { cluster.cutOneWay(from: .node(follower), to: .node(leader)) }
    cluster.run(for: .milliseconds(280))
    #expect(!readsAlone(leader))
    #expect(cluster.run(for: .milliseconds(420)) { replica(leader)?.raft.isLeader == false })
  }

  @Test func aRestingFollowerKeepsItsPromise() throws {
    let (voter, rival) = (try #require(replica(followers[0])).raft, try #require(replica(followers[1])).raft)
    let vote = Message(
      from: rival.id, to: voter.id, term: voter.term + 1, body: .vote(last: voter.last, isTransfer: false))
    replica(followers[0])?.step(.init(group: GroupID(shard), message: vote), now: clock(followers[0]))
    #expect(replica(followers[0])?.raft.term == voter.term)
  }

  @Test func aNodeThatLostItsReplicaPromisesNothing() {
    for follower in followers { _ = cluster.node(follower)?.remove(GroupID(shard), now: clock(follower)) }
    cluster.run(for: .milliseconds(280))
    #expect(!readsAlone(leader))
  }

  @Test func aFollowerRestsOnlyOnceItIsFresh() throws {
    let follower = try #require(replica(followers[0]))
    follower.wake()
    follower.freshness = Freshness()
    #expect(cluster.run(for: .seconds(3)) { follower.isResting })
    #expect(readsAlone(followers[0], consistent: false))
  }

  @Test func aCutOffFollowerGoesStale() {
    cluster.cut(cluster.apart(followers[0]))
    cluster.run(for: .milliseconds(9_500))
    #expect(readsAlone(followers[0], consistent: false))
    cluster.run(for: .milliseconds(510))
    #expect(!readsAlone(followers[0], consistent: false) && readsAlone(leader))
  }

  @Test(arguments: [false, true]) func aFollowerReturnsToItsLeader(isWiped: Bool) {
    if isWiped { cluster.wipe(followers[0]) } else { cluster.crash(followers[0]) }
    cluster.start(followers[0])
    #expect(cluster.run(for: .seconds(10)) { allRest })
    #expect(!hasNewLeader)
  }
}
