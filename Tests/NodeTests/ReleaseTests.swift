import Catalog
import Environment
import Items
import Messages
import Replicas
import SimulatedDisk
import Testing

@testable import Node

/// The nodes of a cluster are upgraded one by one: what an earlier release cannot read is written when none runs it any more.
@Suite struct ReleaseTests {
  private static let older = NodeID(3)

  /// A cluster in which the third node runs an earlier release and leads nothing: it knows nothing of what is tested.
  private func cluster(_ change: (inout NodeConfiguration) -> Void = { _ in }) throws -> (TestCluster, TableID) {
    let cluster = TestCluster(change: change)
    cluster.protocolVersions[Self.older] = EntryVersions.rangeSums - 1
    try cluster.start()
    let table = try cluster.makeTable()
    cluster.pause(Self.older)
    #expect(cluster.run { cluster.leader(of: .metadata) != nil && cluster.leader(of: ShardID(1)) != nil })
    _ = cluster.resume(Self.older)
    #expect(cluster.ask(.write(try .count(table, "k")))?.isWritten == true)
    return (cluster, table)
  }

  private func scrubs(_ configuration: inout NodeConfiguration) {
    configuration.scrub = .init(interval: .seconds(1), pause: .milliseconds(10), bytesMax: 600)
  }

  private func ranges(_ cluster: TestCluster) -> UInt64 {
    cluster.nodes.reduce(0) { $0 + ($1.node?.scrubbed.ranges ?? 0) }
  }

  @Test func replicasAreComparedWhenEveryMemberReadsTheOrder() throws {
    let (cluster, _) = try cluster(scrubs)
    #expect(!cluster.run(ticks: 1_000) { ranges(cluster) > 0 })
    cluster.protocolVersions = [:]
    #expect(cluster.run(ticks: 1_000) { ranges(cluster) > 0 })
  }

  @Test func whoWasNotHeardOfMayRunAnyRelease() throws {
    let (cluster, table) = try cluster(scrubs)
    let absent = cluster[Self.older]
    absent.kill()
    cluster.protocolVersions = [:]
    for node in cluster.nodes { node.node?.maker.heard[Self.older] = nil }
    #expect(cluster.ask(.write(try .count(table, "k")))?.isWritten == true)
    #expect(!cluster.run(ticks: 1_000) { ranges(cluster) > 0 })
    try absent.start(seed: 9)
    #expect(cluster.run(ticks: 1_500) { ranges(cluster) > 0 })
  }

  @Test func aTableUnderAResidencyRuleIsCopiedBeforeAllAreUpgraded() throws {
    let secret = Array("secret".utf8)
    let rule = Residency(rules: [.init(region: "r2", attributes: [.init(name: secret, treatment: .drop)])])
    let there = TestNode()
    there.configuration.regions = [.init(name: "r1", nodes: [NodeID(1)])]
    there.configuration.residencies = [TableResidency(table: "patients", residency: rule)]
    let cluster = TestCluster {
      $0.regions = [.init(name: "r2", nodes: [there.id])]
      $0.residencies = there.configuration.residencies
    }
    for node in cluster.nodes { cluster.protocolVersions[node.id] = EntryVersions.revivedItems - 1 }
    try cluster.start()
    try there.start()
    let id = try cluster.makeTable()
    #expect(cluster.ask(.write(.put(id, "k")))?.isWritten == true)
    let table = try #require(cluster.leader(of: .metadata)?.running.catalog?.table(id))
    let command = CatalogCommand.alter(table) {
      $0.stream = .newAndOldImages
      $0.replicas = ReplicaRegions(own: "r1", others: ["r2"])
    }
    _ = cluster.ask(.catalogCommand(command.encode()), shard: .metadata)
    let hasArrived = cluster.run(ticks: 1_000) {
      for node in cluster.nodes { node.exchange(with: there, of: "r2") }
      there.run(ticks: 1)
      guard let copy = there.running.catalog?.table(named: "patients") else { return false }
      return there.ask(.read(copy.id, "k")) == .item(ItemWrite.item("k", []))
    }
    #expect(hasArrived)
  }

  @Test func membersChangeWhenEveryNodeReadsThem() throws {
    let (cluster, _) = try cluster()
    let node = cluster.addNode()
    try node.start(seed: 4)
    let member = Member(node: node.id, name: "n4", address: "n4:1")
    guard case .refused(.failed(let reason))? = ask(cluster, .add(member)) else {
      Issue.record("The change was not refused.")
      return
    }
    #expect(reason.hasPrefix("n3 runs an earlier release"))
    #expect(cluster.nodes.allSatisfy { $0.node?.members == nil })
    // It may be the one that goes.
    #expect(ask(cluster, .replace(Self.older, by: member)) == .catalogOutcome(CatalogOutcome.done.encode()))
  }

  @Test func tablesHaveDetailsWhenEveryNodeReadsThem() throws {
    let (cluster, _) = try cluster()
    func make(_ name: String, _ change: (inout TableDetails) -> Void) throws -> Answer? {
      guard case .createTable(var definition, let createdAtMs, _) = CatalogCommand.makeTable(name) else { return nil }
      change(&definition.details)
      let command = CatalogCommand.createTable(definition, createdAtMs: createdAtMs, uniqueID: Array(name.utf8))
      return cluster.ask(.catalogCommand(command.encode()), shard: .metadata)
    }
    func details(_ answer: Answer?) throws -> TableDetails? {
      guard case .catalogOutcome(let bytes)? = answer, case .table(let table) = try CatalogOutcome(bytes) else {
        return nil
      }
      return table.definition.details
    }
    guard case .refused(.failed(let reason))? = try make("keyed", { $0.encryptionKey = "k" }) else {
      Issue.record("A node that cannot read the key was given it.")
      return
    }
    #expect(reason.contains("once every node was seen to run this release"))
    #expect(try details(make("dated") { $0.timeToLiveChangedAtMs = 7 }) == TableDetails(), "A note is left out.")
    cluster.protocolVersions = [:]
    _ = cluster.run(ticks: 100) { false }
    #expect(try details(make("keyed") { $0.encryptionKey = "k" })?.encryptionKey == "k")
  }

  /// Restores need details too. They were refused until the third node was back.
  @Test func aRestartWithANodeDownDoesNotForgetTheUpgrade() throws {
    let cluster = TestCluster()
    try cluster.start()
    _ = try cluster.makeTable()
    #expect(cluster.run { cluster.nodes.allSatisfy { $0.node?.catalog?.release == Catalog.newestRelease } })
    let absent = NodeID(3)
    for node in cluster.nodes { node.kill() }
    for node in cluster.nodes where node.id != absent { try node.start(seed: 9 + UInt64(node.id.rawValue)) }
    #expect(cluster.run { cluster.leader(of: .metadata) != nil })
    _ = cluster.run(ticks: 10)
    let leader = try #require(cluster.leader(of: .metadata)?.node)
    leader.maker.heard[absent] = nil
    #expect(leader.maker.heard.reads(EntryVersions.sortedFiles, absent))

    guard case .createTable(var definition, let createdAtMs, _) = CatalogCommand.makeTable("keyed") else {
      Issue.record("The command makes no table.")
      return
    }
    definition.details.encryptionKey = "k"
    let command = CatalogCommand.createTable(definition, createdAtMs: createdAtMs, uniqueID: [1])
    _ = cluster.ask(.catalogCommand(command.encode()), shard: .metadata)
    #expect(leader.catalog?.tables.contains { $0.definition.details.encryptionKey == "k" } == true)
  }

  private func ask(_ cluster: TestCluster, _ request: MemberRequest) -> Answer? {
    cluster.ask(.changeMembers(request.encode()), shard: .metadata)
  }
}
