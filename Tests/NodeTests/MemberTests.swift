import Catalog
import Environment
import Messages
import Raft
import Replicas
import Shards
import SimulatedDisk
import Testing

@testable import Node

/// Nodes come and go; what was acknowledged stays, whoever stops on the way.
@Suite struct MemberTests {
  private static let keys = 5

  private func cluster(nodes: UInt32 = 3, shards: Int = 3) throws -> (TestCluster, TableID) {
    let cluster = TestCluster(nodes: nodes, shards: shards)
    try cluster.start()
    let table = try cluster.makeTable(awaitedBy: Array(cluster.nodes.prefix(3)))
    return (cluster, table)
  }

  private func member(_ node: TestNode) -> Member {
    Member(node: node.id, name: "n\(node.id.rawValue)", address: "n\(node.id.rawValue):1")
  }

  /// The shard of a key; rows are put by asking each until it takes it.
  private func count(_ cluster: TestCluster, _ table: TableID, _ key: Int) throws -> Bool {
    for shard in 1...3 as ClosedRange<UInt32> {
      let write = try ItemWrite.count(table, "k\(key)", filler: 100)
      let answer = cluster.ask(.write(write), shard: ShardID(shard))
      if answer?.isWritten == true { return true }
      guard answer == .refused(.wrongShard) else { return false }
    }
    return false
  }

  private func value(_ cluster: TestCluster, _ table: TableID, _ key: Int) -> Int? {
    for shard in 1...3 as ClosedRange<UInt32> {
      if let value = cluster.ask(.read(table, "k\(key)"), shard: ShardID(shard))?.counter, value > 0 { return value }
    }
    return nil
  }

  private func countAll(_ cluster: TestCluster, _ table: TableID) throws {
    for key in 0..<Self.keys { #expect(try count(cluster, table, key)) }
  }

  private func ask(_ cluster: TestCluster, _ request: MemberRequest) -> Answer? {
    cluster.ask(.changeMembers(request.encode()), shard: .metadata)
  }

  private var accepted: Answer { .catalogOutcome(CatalogOutcome.done.encode()) }

  private func members(_ cluster: TestCluster) -> ClusterMembers? {
    cluster.nodes.compactMap(\.node).flatMap { [$0.members, $0.catalog?.members].compactMap { $0 } }.max {
      $0.version < $1.version
    }
  }

  /// Every running member has exactly the replicas that the members say, as voters, and nothing is left of others.
  private func isSettled(_ cluster: TestCluster) -> Bool {
    guard let members = members(cluster), members.plan == nil else { return false }
    return members.members.allSatisfy { member in
      guard let node = cluster[member.node].node else { return true }
      return node.losses.lost.isEmpty && node.members == members
        && node.replicas.map(\.group.shard) == members.groups(on: member.node)
        && node.replicas.allSatisfy { replica in
          replica.leader != nil && replica.raft.membership.learners.isEmpty && !replica.raft.membership.isJoint
            && replica.raft.membership.voters.map(\.node).sorted() == members.nodes(of: replica.group.shard)
        }
    }
  }

  private func addNode(_ cluster: TestCluster) throws -> TestNode {
    let node = cluster.addNode()
    try node.start(seed: 4)
    #expect(ask(cluster, .add(member(node))) == accepted)
    return node
  }

  private func stopCommitsOfShards(_ cluster: TestCluster) {
    cluster.isDelivered = { _, _, part in part.group == .metadata || !part.message.carriesEntries }
  }

  private func check(_ cluster: TestCluster, _ table: TableID, _ expected: Int) throws {
    for key in 0..<Self.keys { #expect(value(cluster, table, key) == expected) }
  }

  @Test func aNodeThatIsAddedTakesItsShare() throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    let node = try addNode(cluster)
    try countAll(cluster, table)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    #expect(node.running.replicas.count == 3)
    #expect(cluster.nodes.map { $0.running.replicas.count } == [3, 3, 3, 3])
    try check(cluster, table, 2)
    // What moved away left nothing behind, also for the next start.
    for node in cluster.nodes {
      node.kill()
      try node.start(seed: UInt64(node.id.rawValue))
    }
    #expect(cluster.run(ticks: 1_000) { isSettled(cluster) })
    for node in cluster.nodes {
      let groups = node.running.replicas.map(\.group)
      for shard in 0...3 as ClosedRange<UInt32> where !groups.contains(GroupID(shard)) {
        let folder = shard == 0 ? "/data/metadata" : "/data/shard-\(shard)"
        #expect(!node.disk.paths.contains { $0.hasPrefix(folder + "/") })
      }
    }
    try countAll(cluster, table)
    try check(cluster, table, 3)
  }

  @Test func aNodeThatIsDrainedIsNeededNoMore() throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    _ = try addNode(cluster)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    // The one that leads most, the metadata group maybe too.
    let leaver = cluster.nodes.max { $0.running.ledShards.count < $1.running.ledShards.count }
    let node = try #require(leaver)
    #expect(ask(cluster, .drain(node.id)) == accepted)
    try countAll(cluster, table)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    #expect(members(cluster)?.member(node.id) == nil)
    node.kill()
    try countAll(cluster, table)
    try check(cluster, table, 3)
    #expect(ask(cluster, .drain(node.id)) == .done)
  }

  /// Nobody but the leader that is to go has a copy, or knows the group. It leads until the other one can.
  @Test func theOnlyCopyMovesToASecondNodeAndBack() throws {
    let (cluster, table) = try cluster(nodes: 1)
    try countAll(cluster, table)
    let second = try addNode(cluster)
    try countAll(cluster, table)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    #expect(cluster.nodes.map { $0.running.replicas.count } == [2, 2])
    try countAll(cluster, table)
    // All that is left goes too, the metadata group with it.
    #expect(ask(cluster, .drain(NodeID(1))) == accepted)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    cluster[NodeID(1)].kill()
    #expect(second.running.replicas.count == 4)
    try countAll(cluster, table)
    try check(cluster, table, 4)
  }

  /// Whoever it led before is not waited for.
  @Test(arguments: [2, 3, 4] as [UInt32]) func aNodeThatDiesWhileItIsDrainedIsDoneWithout(number: UInt32) throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    _ = try addNode(cluster)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    #expect(ask(cluster, .drain(NodeID(number))) == accepted)
    _ = cluster.run(ticks: 3)
    cluster[NodeID(number)].kill()
    #expect(cluster.run(ticks: 4_000) { isSettled(cluster) })
    #expect(members(cluster)?.members.count == 3)
    try countAll(cluster, table)
    try check(cluster, table, 2)
  }

  /// Its host may be lost: nothing else could change for ever.
  @Test func aNodeThatNeverComesIsGivenUp() throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    let node = cluster.addNode()
    #expect(ask(cluster, .add(member(node))) == accepted)
    _ = cluster.run(ticks: 100)
    #expect(members(cluster)?.move?.to == node.id)
    #expect(ask(cluster, .drain(node.id)) == accepted)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    #expect(members(cluster)?.members.count == 3)
    try countAll(cluster, table)
    try check(cluster, table, 2)
  }

  /// The group has its new replica, and the metadata group has not heard of it: the node that had it before is asked to take
  /// one again.
  @Test func aNodeIsGivenUpJustAsItsReplicaIsWhole() throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    let node = try addNode(cluster)
    func hasArrived() -> Bool {
      guard let move = members(cluster)?.move,
        let replica = cluster.leader(of: move.shard)?.running.replica(GroupID(move.shard))
      else { return false }
      return !replica.raft.membership.isJoint && replica.raft.membership.voters.contains { $0.node == node.id }
    }
    for _ in 0..<3_000 where !hasArrived() { _ = cluster.run(ticks: 1) }
    #expect(hasArrived())
    let leader = try #require(cluster.leader(of: .metadata))
    _ = leader.submit(.changeMembers(MemberRequest.drain(node.id).encode()), shard: .metadata)
    #expect(cluster.run(ticks: 4_000) { members(cluster)?.members.count == 3 && isSettled(cluster) })
    try countAll(cluster, table)
    try check(cluster, table, 2)
  }

  @Test func aDeadNodeIsReplaced() throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    let dead = try #require(cluster.leader(of: .metadata))
    dead.kill()
    let node = cluster.addNode()
    try node.start(seed: 4)
    #expect(ask(cluster, .replace(dead.id, by: member(node))) == accepted)
    #expect(cluster.run(ticks: 4_000) { isSettled(cluster) })
    #expect(node.running.replicas.count == 4)
    try countAll(cluster, table)
    // One more may go now.
    try #require(cluster.nodes.first { $0.node != nil && $0.id != node.id }).kill()
    try countAll(cluster, table)
    try check(cluster, table, 3)
  }

  /// No running node has heard which release the second dead node runs.
  @Test func oneOfTwoDeadNodesIsReplacedAfterARestart() throws {
    let cluster = TestCluster(nodes: 5) { $0.replication = 5 }
    try cluster.start()
    _ = try cluster.makeTable()
    for node in cluster.nodes { node.kill() }
    for node in cluster.nodes.dropFirst(2) { try node.start(seed: 7 + UInt64(node.id.rawValue)) }
    #expect(ask(cluster, .replace(NodeID(1), by: member(cluster.addNode()))) == accepted)
  }

  /// The plan is in the log of the metadata group: whoever leads it goes on, and a node that stops goes on where it stood.
  @Test(arguments: [3, 9, 20, 40]) func aStopOfAnyNodeOnTheWayOnlyDelays(ticks: Int) throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    _ = try addNode(cluster)
    var victims = cluster.nodes.map(\.id)
    if let leader = cluster.leader(of: .metadata)?.id { victims.insert(leader, at: 0) }
    for victim in victims where !isSettled(cluster) {
      _ = cluster.run(ticks: ticks)
      cluster[victim].kill()
      _ = cluster.run(ticks: 30)
      try cluster[victim].start(seed: UInt64(victim.rawValue) + 7)
    }
    #expect(cluster.run(ticks: 4_000) { isSettled(cluster) })
    try countAll(cluster, table)
    try check(cluster, table, 2)
  }

  /// A node that came later and loses its disk is given its replicas again.
  @Test func aWipedNodeThatWasAddedJoinsAnew() throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    let node = try addNode(cluster)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    node.replaceDisk()
    try node.start(seed: 9)
    cluster.linkAll()
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    #expect(node.running.replicas.allSatisfy { $0.raft.id.generation > 0 })
    try countAll(cluster, table)
    try check(cluster, table, 2)
  }

  /// Most disks were not mounted at one start, and these nodes came later.
  @Test func missingDirectoriesOfReplacementsAreAdmittedAgain() throws {
    let (cluster, table) = try cluster()
    try countAll(cluster, table)
    for dead in cluster.nodes.suffix(2) {
      dead.kill()
      let node = cluster.addNode()
      try node.start(seed: UInt64(node.id.rawValue))
      #expect(ask(cluster, .replace(dead.id, by: member(node))) == accepted)
      #expect(cluster.run(ticks: 4_000) { isSettled(cluster) })
    }
    let blank = Array(cluster.nodes.suffix(2))
    for node in blank { node.kill() }
    let disks = blank.map { $0.disk.copy() }
    for node in blank {
      node.configuration.nodes = [NodeID(1)] + blank.map(\.id)
      node.replaceDisk()
      try node.start(seed: 8)
    }
    #expect(!cluster.run(ticks: 1_500) { blank.contains { $0.running.incarnation > 0 } })
    for (node, disk) in zip(blank, disks) {
      node.replaceDisk(by: disk)
      try node.start(seed: 9)
    }
    try check(cluster, table, 1)
  }

  @Test func theNumberOfReplicasRisesAndFalls() throws {
    let (cluster, table) = try cluster(nodes: 5)
    cluster.linkAll()
    for count in [5, 1, 3] {
      #expect(ask(cluster, .replicate(count)) == accepted)
      #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
      #expect(cluster.nodes.flatMap(\.running.replicas).count == 4 * count)
      try countAll(cluster, table)
    }
    try check(cluster, table, 3)
  }

  @Test func noGroupShrinksToADeadNodeAndTheChangeCanBeTakenBack() throws {
    let (cluster, table) = try cluster()
    cluster.linkAll()
    cluster[NodeID(1)].kill()
    _ = cluster.run(ticks: 200)
    #expect(ask(cluster, .replicate(1)) == accepted)
    #expect(!cluster.run(ticks: 200) { isSettled(cluster) })
    try countAll(cluster, table)
    #expect(ask(cluster, .replicate(3)) == accepted)
    try cluster[NodeID(1)].start(seed: 8)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    try check(cluster, table, 1)
  }

  @Test(arguments: 1...4) func aLostReplicaIsReplacedAlthoughItsRemovalIsTakenBack(afterTicks ticks: Int) throws {
    let (cluster, _) = try cluster(shards: 1)
    cluster.linkAll()
    let leader = try #require(cluster.leader(of: ShardID(1)))
    let wiped = try #require(cluster.nodes.first { $0 !== leader })
    cluster.isDelivered = { _, to, part in to != wiped.id || part.group == .metadata }
    wiped.replaceDisk()
    try wiped.start(seed: 9)
    #expect(cluster.run(ticks: 3_000) { wiped.running.replica(GroupID(1)) != nil })
    #expect(leader.running.replica(GroupID(1))?.raft.membership.learners.count == 1)
    let all = cluster.nodes.map(\.id)
    leader.submit(.placeReplicas(all.filter { $0 != wiped.id }, version: 1))
    _ = cluster.run(ticks: ticks)
    leader.submit(.placeReplicas(all, version: 2))
    cluster.isDelivered = { _, _, _ in true }
    #expect(cluster.run { wiped.running.replica(GroupID(1)).map { $0.raft.membership.isVoter($0.raft.id) } == true })
  }

  @Test(arguments: [Identity.Holding.State.lost, .rebuilding])
  func aReplicaWhoseRemovalIsTakenBackIsNoDamageAfterARestart(in state: Identity.Holding.State) throws {
    let (cluster, _) = try cluster(shards: 1)
    cluster.linkAll()
    let group = GroupID(1)
    let leader = try #require(cluster.leader(of: group.shard))
    let node = try #require(cluster.nodes.first { $0 !== leader })
    let all = cluster.nodes.map(\.id)
    let others = all.filter { $0 != node.id }
    #expect(cluster.run { cluster.ask(.placeReplicas(others, version: 1)) == .done })
    // The node stops before it knows its new id, or before its store is empty.
    if state == .lost { cluster.isAsking = { $0 != node.id } } else { node.heldLane = .storage }
    leader.submit(.placeReplicas(all, version: 2))
    #expect(cluster.run { (try? Identity.read(node.disk, "/data"))?.holding(group)?.state == state })
    node.kill()
    (cluster.isAsking, node.heldLane) = ({ _ in true }, nil)
    try node.start(seed: 9)
    #expect(node.running.damage.isEmpty && node.running.replicasLost == 0)
    #expect(cluster.run { node.running.replica(group).map { $0.raft.membership.isVoter($0.raft.id) } == true })
    #expect(try Identity.read(node.disk, "/data")?.holding(group)?.isSuperseded == false)
  }

  /// The simulator ends thousands of nodes in one process, and a store holds its whole disk.
  @Test func aNodeThatEndsDuringASplitFreesItsStores() throws {
    let (cluster, _) = try cluster(shards: 1)
    let node = cluster[NodeID(1)]
    node.heldLane = .splits
    #expect(cluster.run { ask(cluster, .split(ShardID(1))) == accepted })
    #expect(cluster.run { node.running.splits.children.isMaking(GroupID(2)) })
    let isFreed = { [weak store = node.running.replica(GroupID(1))?.store] in store == nil }
    #expect(!isFreed())
    node.kill()
    #expect(isFreed())
  }

  /// The metadata leader's disk stalls, so it is the last node to learn of the children.
  @Test func aTableThatIsMadeAsAShardClosesReachesItsChildren() throws {
    let (cluster, _) = try cluster(shards: 1)
    let slow = try #require(cluster.leader(of: .metadata))
    let other = try #require(cluster.nodes.first { $0 !== slow })
    if cluster.leader(of: ShardID(1)) === slow { slow.running.replica(GroupID(1))?.handOver(now: slow.now) }
    cluster.onRequest = { _, request in
      guard case .feature(let report as ReportSplit) = request.operation, report.split.phase == .closed else { return }
      cluster.onRequest = nil
      slow.submit(.catalogCommand(CatalogCommand.makeTable("orders", unique: 8).encode()), shard: .metadata)
      slow.runJobs()
      slow.heldLane = .journal
    }
    #expect(ask(cluster, .split(ShardID(1))) == accepted)
    _ = cluster.run(ticks: 200)
    slow.running.replica(.metadata)?.handOver(now: slow.now)
    #expect(cluster.run { other.status(of: "orders") == .active })
    slow.heldLane = nil
    try countAll(cluster, #require(other.running.catalog?.table(named: "orders")).id)
  }

  @Test func aReplicaThatNeverArrivedIsNotLostWhenItsMoveIsTakenBack() throws {
    let (cluster, _) = try cluster()
    stopCommitsOfShards(cluster)
    let node = try addNode(cluster)
    #expect(cluster.run { !node.running.losses.lost.isEmpty })
    let takenBack = try #require(node.running.members).changed(by: .drain(node.id))
    #expect(node.ask(.assign(takenBack.encode()), shard: .metadata) == .done)
    node.kill()
    try node.start(seed: 9)
    #expect(node.running.replicasLost == 0)
  }

  @Test func aLeaderShowsNoStreamUntilItHasAppliedItsClosure() throws {
    let (cluster, table) = try cluster(shards: 1)
    let leader = try #require(cluster.leader(of: ShardID(1)))
    stopCommitsOfShards(cluster)
    #expect(ask(cluster, .split(ShardID(1))) == accepted)
    #expect(cluster.run { leader.running.replica(GroupID(1))?.shard?.stage == .closing })
    let read = StreamRead(table: table, startedAtMs: 0, start: .horizon)
    #expect(leader.ask(.stream(read)) == .refused(.notLeader(leader: nil)))
  }

  @Test func fewerReplicasAreRefusedWhileANodeIsKnownToBeDown() throws {
    let (cluster, _) = try cluster()
    cluster.linkAll()
    cluster[NodeID(1)].kill()
    for node in cluster.nodes { node.node?.linkDown(NodeID(1)) }
    _ = cluster.run(ticks: 200)
    let refusal = "n1 does not answer: start or replace it before shards give up replicas"
    #expect(ask(cluster, .replicate(1)) == .refused(.failed(refusal)))
  }

  @Test func noGroupShrinksToANodeThatHasJustDied() throws {
    let (cluster, table) = try cluster()
    cluster.linkAll()
    try countAll(cluster, table)
    let leader = try #require(cluster.leader(of: .metadata))
    cluster[NodeID(leader.id == NodeID(1) ? 2 : 1)].kill()
    #expect(ask(cluster, .replicate(1)) == accepted)
    _ = cluster.run(ticks: 200)
    try countAll(cluster, table)
  }

  @Test(arguments: [1, 1_000]) func lastingLoadSplitsAShardUnlessItHasOneKey(keys: Int) throws {
    let policy = SplitPolicy(bytes: 0, requestsPerSecond: 50, duration: .seconds(5), shardsMax: 2)
    let cluster = TestCluster(nodes: 1) { $0.automaticSplits = policy }
    try cluster.start()
    let table = try cluster.makeTable()
    for tick in 0..<1_700 {
      for key in [2 * tick, 2 * tick + 1] {
        _ = cluster.nodes[0].submit(.read(table, "k\(key % keys)"), shard: ShardID(1))
      }
      _ = cluster.run(ticks: 1)
      if tick == 700 { #expect(members(cluster) == nil) }
    }
    #expect(cluster.nodes[0].running.knownShardMap.shards.count == (keys == 1 ? 1 : 2))
  }

  /// A message of a deposed leader comes late.
  @Test func membersOfAnOlderVersionChangeNothing() throws {
    let (cluster, _) = try cluster()
    let node = try addNode(cluster)
    #expect(cluster.run(ticks: 3_000) { isSettled(cluster) })
    let settled = try #require(node.running.members)
    var old = settled
    old.version -= 1
    old.places = old.places.map { .init(shard: $0.shard, nodes: [NodeID(1), NodeID(2), NodeID(3)]) }
    #expect(node.ask(.assign(old.encode()), shard: .metadata) == .done)
    #expect(node.running.members == settled)
    #expect(cluster.run { isSettled(cluster) })
  }
}
