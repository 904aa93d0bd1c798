import Environment
import Messages
import Raft
import Replicas
import SimulatedDisk
import Testing

@testable import Node

/// An incarnation is raised and on disk before a process says anything, so that others can tell an old copy of its data.
@Suite struct IncarnationTests {
  @Test(arguments: [true, false]) func everyStartRaisesItForGood(isPowerCut: Bool) throws {
    let node = TestNode()
    var last: UInt64 = 0
    for round in UInt64(1)...5 {
      try node.start()
      #expect(node.running.incarnation > last)
      last = node.running.incarnation
      var random = SeededRandom(seed: round)
      if isPowerCut { node.crash(&random) } else { node.kill() }
    }
  }

  @Test func aNodeWithoutDataHasNone() throws {
    let node = TestNode(TestNode.configuration(node: 1, of: 3))
    try node.start()
    #expect(node.running.incarnation == 0)
    node.formAlone()
    #expect(node.running.incarnation > 0)
  }

  private func founder(seed: UInt64) throws -> TestNode {
    let node = TestNode(TestNode.configuration(node: 2, of: 3))
    try node.start(seed: seed)
    node.formAlone()
    return node
  }

  /// Either may have the higher incarnation. An earlier release founded its regions with 1.
  @Test func aNodeOfAnotherFoundingIsRefusedAndNotRemembered() throws {
    let (first, second) = (try founder(seed: 1).running.incarnation, try founder(seed: 2).running.incarnation)
    for (known, stranger) in [(first, second), (second, first), (1, first), (first, 1)] {
      let node = try member()
      #expect(!node.running.hasCompany)
      #expect(node.running.admit(NodeID(2), incarnation: known, start: 1) == nil && node.running.hasCompany)
      #expect(node.running.admit(NodeID(2), incarnation: stranger, start: 2)?.contains("another founding") == true)
      #expect(node.running.admit(NodeID(2), incarnation: known, start: 1) == nil)
    }
  }

  @Test func aNodeThatWasSeenInTwoFoundingsGoesOnAsBothAccept() {
    let seen: [UInt64] = [Founding.firstIncarnation(3), Founding.firstIncarnation(9)]
    var discovery = MemberDiscovery(peers: [NodeID(2), NodeID(3)])
    for (peer, incarnation) in zip([NodeID(2), NodeID(3)], seen) {
      discovery.answered(by: peer, hasTerm: true, seenIncarnation: incarnation, now: .zero)
    }
    #expect(seen.allSatisfy { $0 < discovery.seenIncarnation && !Founding.differs($0, discovery.seenIncarnation) })
  }

  @Test func aNodeWithoutDataAdmitsEitherFounding() throws {
    let node = TestNode(TestNode.configuration(node: 1, of: 3))
    try node.start()
    for incarnation in [Founding.firstIncarnation(7), 1] {
      #expect(node.running.admit(NodeID(2), incarnation: incarnation, start: incarnation) == nil)
    }
  }

  /// What an earlier release wrote: cluster, node, layout.
  @Test func anIdentityOfFormat1IsReadAndUpgraded() throws {
    let node = TestNode()
    try node.start()
    node.kill()
    let earlier = TestNode.identityOfFormat1
    let file = try node.disk.open("/data/identity", create: false)
    try file.truncate(to: 0)
    try earlier.withUnsafeBytes { bytes in try file.write(bytes, at: 0) }
    file.close()
    try node.start()
    let first = node.running.incarnation
    #expect(first > 0)
    #expect(node.running.damage.isEmpty)
    #expect(node.replicaID(GroupID(1)) == ReplicaID(node: NodeID(1)))
    node.kill()
    try node.start()
    #expect(node.running.incarnation > first)
  }

  private func member() throws -> TestNode {
    let node = TestNode(TestNode.configuration(node: 1, of: 3))
    try node.start()
    node.formAlone()
    return node
  }

  @Test func anIncarnationBelowOneThatWasSeenIsRefused() throws {
    let node = try member()
    #expect(node.running.admit(NodeID(2), incarnation: 5, start: 1) == nil)
    #expect(node.running.admit(NodeID(2), incarnation: 4, start: 2)?.contains("old copy") == true)
    #expect(node.running.admit(NodeID(2), incarnation: 6, start: 3) == nil)
    #expect(node.running.admit(NodeID(3), incarnation: 4, start: 2) == nil, "Each node has its own.")
  }

  @Test func twoProcessesOfOneIncarnationAreToldApart() throws {
    let node = try member()
    #expect(node.running.admit(NodeID(2), incarnation: 5, start: 1) == nil)
    #expect(node.running.admit(NodeID(2), incarnation: 5, start: 1) == nil, "Its next connection.")
    #expect(node.running.admit(NodeID(2), incarnation: 5, start: 2) != nil)
  }

  @Test func aProcessWithoutDataIsAlwaysAdmitted() throws {
    let node = try member()
    #expect(node.running.admit(NodeID(2), incarnation: 5, start: 1) == nil)
    #expect(node.running.admit(NodeID(2), incarnation: 0, start: 2) == nil)
    #expect(node.running.admit(NodeID(2), incarnation: 4, start: 2) != nil, "It takes nothing back.")
  }

  @Test func whatWasSeenOutlivesAPowerCut() throws {
    let node = try member()
    #expect(node.running.admit(NodeID(2), incarnation: 5, start: 1) == nil)
    node.turn()
    node.runJobs()
    var random = SeededRandom(seed: 1)
    node.crash(&random)
    try node.start()
    #expect(node.running.admit(NodeID(2), incarnation: 4, start: 1) != nil)
    #expect(node.running.admit(NodeID(2), incarnation: 5, start: 9) == nil, "The process may be the same as then.")
  }

  /// A copy of the directory comes back after the node went on without it.
  @Test func aRestoredOldDirectoryIsRefused() throws {
    let (node, other) = (try member(), TestNode(TestNode.configuration(node: 2, of: 3)))
    try other.start()
    other.formAlone()
    other.kill()
    let copy = other.disk.copy()
    for start in UInt64(1)...2 {
      try other.start()
      #expect(node.running.admit(NodeID(2), incarnation: other.running.incarnation, start: start) == nil)
      other.kill()
    }
    other.replaceDisk(by: copy)
    try other.start()
    #expect(node.running.admit(NodeID(2), incarnation: other.running.incarnation, start: 3) != nil)
    #expect(NodeFailure.oldCopy(other.configuration).description.contains("/data"))
  }

  /// Something starts its process again and again, whether it hears why it was refused (`isTold`) or is killed before.
  @Test(arguments: [true, false]) func anOldDirectoryIsRefusedHoweverOftenItStarts(isTold: Bool) throws {
    let (node, other) = (try member(), TestNode(TestNode.configuration(node: 2, of: 3)))
    try other.start()
    other.formAlone()
    other.kill()
    let copy = other.disk.copy()
    func isAdmitted() -> Bool {
      let process = other.running
      let (incarnation, former) = (process.incarnation, process.formerIncarnations)
      return node.running.admit(NodeID(2), incarnation: incarnation, after: former, start: incarnation) == nil
    }
    // It goes on for many starts, the last of which others see.
    for seed in UInt64(1)...3 {
      try other.start(seed: seed)
      #expect(isAdmitted())
      other.kill()
    }
    other.replaceDisk(by: copy)
    for seed in UInt64(11)...(isTold ? 110 : 22) {
      try other.start(seed: seed)
      #expect(!isAdmitted())
      if isTold {
        other.running.wasRefused()
        other.running.wasRefused()
      }
      other.kill()
    }
  }

  @Test func aNodeIsAdmittedAfterStartsThatNobodySaw() throws {
    let (node, other) = (try member(), TestNode(TestNode.configuration(node: 2, of: 3)))
    try other.start()
    other.formAlone()
    for unseen in [0, 1, 5, 15, 16, 17, 40] {
      for _ in 0...unseen {
        other.kill()
        try other.start()
      }
      let (incarnation, former) = (other.running.incarnation, other.running.formerIncarnations)
      #expect(node.running.admit(NodeID(2), incarnation: incarnation, after: former, start: 1) == nil, "\(unseen)")
    }
  }

  /// A member that saw the first incarnation would refuse a lower second one.
  @Test func aWrongClockDoesNotRaiseTheIncarnationOfAWipedNode() throws {
    let cluster = TestCluster()
    try cluster.start()
    _ = try cluster.makeTable()
    let wiped = cluster.nodes[0]
    var incarnations: [UInt64] = []
    for (timeMs, errorMs): (UInt64, UInt64) in [(1_800_000_000_000, 86_400_000), (1_800_000_060_000, 0)] {
      for node in cluster.nodes { node.wallTimeMs = timeMs + (node === wiped ? errorMs : 0) }
      wiped.kill()
      wiped.replaceDisk(by: SimulatedDisk())
      try wiped.start(seed: timeMs)
      #expect(cluster.run { wiped.running.incarnation > 0 })
      incarnations.append(wiped.running.incarnation)
      cluster.pause(NodeID(3))
    }
    #expect(incarnations[0] < incarnations[1])
  }

  @Test(arguments: [1, 100]) func unseenStartsOfAnEarlierReleaseForgetNothing(starts: UInt64) {
    var identity = Identity(TestNode.configuration(node: 2, of: 3))
    identity.start(5)
    identity.start(7)
    let (seen, stored) = (identity.incarnation, identity.allSeen)
    identity.incarnation += starts
    identity.allSeen = stored
    identity.start(9)
    #expect(Identity.hasPassed(seen, former: identity.formerIncarnations))
  }

  /// An earlier release raises the incarnation by one, and passes on what it does not know.
  @Test func startsOfAnEarlierReleaseBetweenOthersCount() {
    var identity = Identity(TestNode.configuration(node: 2, of: 3))
    identity.start(7)
    for seen in 1...UInt64(3) {
      var upgraded = identity
      upgraded.incarnation += 3
      upgraded.start(9)
      #expect(Identity.hasPassed(identity.incarnation + seen, former: upgraded.formerIncarnations))
    }
  }
}
