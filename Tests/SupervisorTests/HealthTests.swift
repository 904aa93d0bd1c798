import Items
import OS
import System
import Testing

@testable import Admin
@testable import Topology

/// One line says whether a cluster is healthy, and what is wrong.
@Suite struct HealthTests {
  private func process(
    _ name: String, _ role: ProcessRole = .node, _ state: ProcessState = .up, isReady: Bool? = true,
    isFull: Bool = false, node: Int? = nil
  ) -> ClusterStatus.Process {
    let described = DescribedProcess(
      name: name, role: role, node: node, identity: nil, address: "", admin: "", dataDir: "")
    let space = DiskSpace(sizeBytes: 1_100_000_000, usedBytes: 750_000_000, freeBytes: 270_000_000)
    return ClusterStatus.Process(
      described: described, region: "r", state: state, isReady: isReady,
      disk: role == .node ? DiskUse(dataBytes: 12_345_678, space: space, isFull: isFull) : nil)
  }

  private func replica(
    _ node: String, _ role: String = "follower", reason: String? = nil, reads: UInt64 = 0
  ) -> ClusterStatus.Replica {
    var replica = ClusterStatus.Replica(
      node: node, role: role, appliedIndex: 5, logIndex: 5, isHealthy: role != "unknown" && reason == nil,
      reason: reason)
    replica.load.readsPerSecond = reads
    return replica
  }

  private func group(_ id: Int, _ replicas: [ClusterStatus.Replica]) -> ClusterStatus.Shard {
    let leader = replicas.first { $0.role == "leader" }?.node
    return ClusterStatus.Shard(id: id, range: nil, leader: leader, term: 1, replicas: replicas)
  }

  /// Two groups on n1, n2 and n3, led by n1.
  private func healthy() -> ClusterStatus {
    let groups = (0...1).map { group($0, [replica("n1", "leader"), replica("n2"), replica("n3")]) }
    return ClusterStatus(
      cluster: "c", regions: [.init(name: "r", endpoint: "e", groups: groups, answering: ["n1", "n2", "n3"])],
      processes: ["n1", "n2", "n3"].map { process($0) } + [process("c1", .coordinator)])
  }

  @Test func aCopyOnNoListedNodeIsAProblem() {
    var status: ClusterStatus = healthy()
    status.regions[0].copies = 3
    #expect(status.isHealthy)
    status.regions[0].groups[1].replicas.removeLast()
    #expect(status.problems == ["shard 1 has fewer than 3 replicas on the listed nodes"])
  }

  @Test func aDetourIsAProblemWhateverItsWords() {
    var status: ClusterStatus = healthy()
    status.serviceWarnings = ["sink is slow (check the network between them)"]
    status.detours = ["c1 goes around n2"]
    #expect(status.problems == status.detours)
    #expect(status.warnings == status.serviceWarnings)
  }

  @Test func aMirrorThatStandsStillIsAProblem() {
    var status: ClusterStatus = healthy()
    status.mirrorLags = ["sink": 60]
    #expect(status.isHealthy)
    status.mirrorLags = ["sink": 93]
    #expect(status.problems == ["the mirror is 93 s behind (see the log of sink)"])
  }

  @Test func nothingWrongIsOneLineToo() throws {
    var status = healthy()
    #expect(status.isHealthy && status.text.hasPrefix("The cluster is healthy.\n"))
    let json = try JSONValue(parsing: Array(status.json.utf8))
    #expect(json["healthy"]?.bool == true && json["problems"]?.elements?.isEmpty == true)
    #expect(json["supervisor"]?.text == "up")
    #expect(json["processes"]?[0]?["disk"]?["freeBytes"]?.integer == 270_000_000)
    status.faults.partition = [["n1"], ["n4"]]
    let line = "The cluster is healthy, although faults are in force: partition n1 | n4.\n"
    #expect(status.isHealthy && status.text.hasPrefix(line))
  }

  /// A removal that was broken off when all of its replicas had moved: it hears of nothing any more.
  @Test func aNodeThatIsNoMemberIsNamed() {
    var status = healthy()
    for place in 0...2 { status.processes[place] = process("n\(place + 1)", isReady: place != 1, node: place + 1) }
    status.regions[0].groups[0].replicas[1] = replica("n2", reason: "It may lack something.")
    status.regions[0].members = view(of: [1, 3])
    #expect(status.problems == ["n2 runs but is not a member (gantry cluster drain n2 removes it)"])
    var dead = status
    dead.processes[1] = process("n2", .node, .down, isReady: nil, node: 2)
    #expect(dead.problems == ["n2 is down and not a member (gantry cluster drain n2 removes it)"])
    status.supervisor = nil
    #expect(status.problems == ["n2 is not a member (let it join, or stop it and leave it out of --node)"])
  }

  @Test(arguments: [(2, false), (3, true)])
  func withoutALeaderOnlyAListThatKnowsANodeExcludesIt(nodeMax: Int, isExcluded: Bool) {
    var status: ClusterStatus = healthy()
    status.processes = [process("n1", node: 1), process("n3", .node, .down, isReady: nil, node: 3)]
    status.regions[0].groups = [group(0, [replica("n1")])]
    status.regions[0].members = view(of: [1], nodeMax: nodeMax)
    #expect(status.problems.contains("n3 is down") != isExcluded)
    #expect(status.problems.contains { $0.hasPrefix("n3 is down and not a member") } == isExcluded)
  }

  private func view(of nodes: [Int], nodeMax: Int = 0) -> MembersView {
    let members = nodes.map { MembersView.Member(node: $0, name: "n\($0)", leaving: false, address: "") }
    return MembersView(version: 3, members: members, movesLeft: 0, nodeMax: nodeMax)
  }

  @Test func aMoveThatWaitsForADeadNodeSaysSo() {
    var members = view(of: [1, 2, 3])
    members.moves = [MembersView.Move(shard: 1, from: nil, to: 3)]
    #expect(members.text?.contains("waits") == false)
    members.members[2].dead = true
    #expect(members.text?.hasSuffix("a replica waits for n3, which counts as dead: start or replace it") == true)
  }

  @Test func aMemberWithoutAProcessIsTold() {
    var status = healthy()
    for place in 0...2 { status.processes[place] = process("n\(place + 1)", node: place + 1) }
    status.regions[0].members = view(of: [1, 2, 3, 4])
    #expect(status.problems == ["n4 is a member but has no process"])
  }

  /// Its replicas are missing everywhere: that follows from it.
  @Test func aDeadNodeIsToldOnce() {
    var status = healthy()
    status.processes[1] = process("n2", .node, .down, isReady: nil)
    status.regions[0].answering = ["n1", "n3"]
    for place in 0...1 { status.regions[0].groups[place].replicas[1] = replica("n2", "unknown") }
    #expect(status.problems == ["n2 is down"])
    #expect(status.text.hasPrefix("NOT HEALTHY: n2 is down.\n"))
  }

  /// n1 reported n2 as its leader, and noticed its death before it was asked whether it is ready.
  @Test func aDeadNodeIsToldBeforeWhatFollowsFromIt() {
    var status = healthy()
    status.processes[0] = process("n1", isReady: false)
    status.processes[1] = process("n2", .node, .down, isReady: nil)
    status.regions[0].answering = ["n1", "n3"]
    #expect(status.problems == ["n2 is down", "n1 is not ready"])
  }

  @Test func aFullDiskAndADeadSupervisorAreTold() {
    var status = healthy()
    status.processes[0] = process("n1", isFull: true)
    status.supervisor = .down
    #expect(status.problems.count == 2)
    #expect(status.problems[0].hasPrefix("the supervisor is gone") && status.problems[1] == "the disk of n1 is full")
    #expect(status.text.contains("12 MB  FULL") && status.text.contains("12 MB  74 % full"))
    let space = DiskSpace(sizeBytes: 9, usedBytes: 9, freeBytes: 0)
    #expect(DiskUse(dataBytes: 0, space: space).isFull, "A start would be refused there.")
  }

  @Test func replicasThatLackSomethingAreToldByNodeWithTheirReason() {
    var status = healthy()
    for place in 0...1 { status.regions[0].groups[place].replicas[2] = replica("n3", reason: "It waits.") }
    #expect(status.problems == ["n3's replicas of the metadata group and shard 1 are not healthy (it waits)"])
  }

  @Test func shardsWithoutALeaderAreTold() {
    var status = healthy()
    status.regions[0].groups = (0...6).map { group($0, [replica("n1"), replica("n2"), replica("n3")]) }
    status.processes[0] = process("n1", isReady: false)
    #expect(status.problems == ["the metadata group, shard 1, shard 2 and 4 more have no leader"])
  }

  @Test func whoDoesNotAnswerOrIsNotReadyIsTold() {
    var status = healthy()
    status.regions[0].answering = ["n1", "n2"]
    status.processes[2] = process("n3", isReady: nil)
    status.processes[3] = process("c1", .coordinator, isReady: false)
    #expect(status.problems == ["n3 does not answer", "c1 is not ready: it does not reach the leader of every shard"])
    #expect(
      ClusterStatus(cluster: "c", regions: [.init(name: "r", endpoint: "e", groups: [])], processes: []).isHealthy
        == false)
  }

  @Test func changesThatAreStuckWithoutAnOrderedFaultAreTold() throws {
    var status = healthy()
    status.processes[3].region = "far"
    let json = try JSONValue(parsing: Array(#"{"table":"t","to":"far","pendingChanges":3,"oldestMs":900}"#.utf8))
    status.replication = [try #require(ReplicationLag(json, from: "r"))]
    #expect(status.isHealthy)
    status.replication[0].oldestMs = 180_000
    status.faults.partition = [["n1"], ["n2"]]
    #expect(status.problems == ["changes of t in r have waited 180 s for far"])
    status.faults.partition = [["n1"], ["c1"]]
    #expect(status.isHealthy)
    status.faults.partition = []
    status.replication[0].isPaused = true
    #expect(status.isHealthy)
  }

  @Test func theBusiestShardIsNamed() {
    var status = healthy()
    #expect(!status.text.contains("Busiest"))
    status.regions[0].groups.append(group(2, [replica("n1", reads: 2), replica("n2", "leader", reads: 9)]))
    #expect(status.text.contains("\nBusiest: shard 2 with 11 reads and 0 writes a second.\n"))
  }

  @Test(
    arguments: [
      (0, "0 B"), (999, "999 B"), (1_000, "1.0 kB"), (9_949, "9.9 kB"), (9_950, "10 kB"), (999_499, "999 kB"),
      (999_500, "1.0 MB"), (1_234_567_890, "1.2 GB"), (.max, "18 EB"),
    ] as [(UInt64, String)]) func sizesHaveThreeDigitsAtMost(bytes: UInt64, text: String)
  {
    #expect(DiskUse.text(bytes) == text)
  }

  /// A node clamps what has no room in a number.
  @Test func noFigureOfANodeStopsTheCommand() throws {
    let huge = #""pendingChanges":\#(Int.max),"pendingBytes":\#(Int.max),"oldestMs":-1,"latencyP50Ms":1e300"#
    let lag = try #require(
      ReplicationLag(try JSONValue(parsing: Array(#"{"table":"t","to":"b",\#(huge)}"#.utf8)), from: "a"))
    let merged = ReplicationLag.merged([lag, lag], pauses: [])
    #expect(merged[0].pendingChanges == .max && merged[0].row.count == ReplicationLag.header.count)
    let body =
      #"{"name":"n1","groups":[{"id":1,"role":"leader","term":-5,"appliedIndex":1e99,"items":-1,"bytes":"x"}]}"#
    let report = try #require(NodeReport(Array(body.utf8)))
    #expect(report.groups[0].replica.term == 0 && report.groups[0].replica.load == ShardLoad())
    #expect(StatusReader.proposed(Array(#"{"proposed":[{"id":1,"index":-4}]}"#.utf8)) == [1: 0])
  }
}
