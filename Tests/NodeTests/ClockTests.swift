import Catalog
import Environment
import Items
import Messages
import Raft
import Replicas
import Shards
import Testing

@testable import Node

/// Clocks of single nodes and coordinators that are wrong by more than a day: nothing goes for that, and writes go on.
@Suite struct ClockTests {
  private static let trueMs: UInt64 = 1_800_000_000_000
  private static let wrongMs: UInt64 = 26 * 3_600_000
  private static let shard = ShardID(1)

  /// A table with a stream and a time to live, on nodes whose clocks are right.
  private func started() throws -> (TestCluster, Table) {
    let cluster = TestCluster { $0.overlayBytesMax = 1 << 20 }
    for node in cluster.nodes { node.wallTimeMs = Self.trueMs }
    try cluster.start()
    #expect(cluster.run { cluster.leader(of: .metadata) != nil })
    let key = KeySchema(partition: .init(name: Array("PK".utf8), type: .string))
    var definition = TableDefinition(name: "patients", key: key, attributes: key.attributes, stream: .newAndOldImages)
    definition.timeToLive = Array("ttl".utf8)
    let command = CatalogCommand.createTable(
      definition, createdAtMs: Self.trueMs, uniqueID: [UInt8](repeating: 7, count: 16))
    guard case .catalogOutcome(let bytes)? = cluster.ask(.catalogCommand(command.encode()), shard: .metadata),
      case .table(let table) = try CatalogOutcome(bytes)
    else { throw TestFailure("No table was made.") }
    #expect(cluster.run { cluster.leader(of: .metadata)?.node?.catalog?.table(table.id)?.status == .active })
    return (cluster, table)
  }

  private func put(_ table: Table, _ name: String, expiresIn seconds: Int) -> ItemWrite {
    let map = AttributeMap([
      .init(name: Array("PK".utf8), value: .text(name)),
      .init(name: Array("ttl".utf8), value: .number(Number(Int(Self.trueMs / 1_000) + seconds))),
    ])
    return ItemWrite(
      key: RowKey(table: table.id, partition: .text(name), sort: nil), action: .put(EncodedItem(map)))
  }

  private func ask(
    _ cluster: TestCluster, _ write: ItemWrite, _ sequence: UInt64, atMs: UInt64
  ) -> Answer? {
    guard let leader = cluster.leader(of: Self.shard),
      let status = leader.running.status.first(where: { $0.shard == Self.shard })
    else { return nil }
    let stamp = OperationStamp(origin: 3, sequence: sequence, answeredBelow: 0, issuedAtMs: atMs)
    let id = leader.submit(.write(write), shard: Self.shard, term: status.term, stamp: stamp)
    _ = cluster.run { leader.answers[id] != nil }
    return leader.answers[id]
  }

  private func records(_ cluster: TestCluster, _ table: Table) throws -> [StreamRecord] {
    let read = StreamRead(
      table: table.id, startedAtMs: table.openStream?.startedAtMs ?? 0, start: .horizon, recordsMax: 1_000)
    guard case .stream(let page)? = cluster.ask(.stream(read), shard: Self.shard) else {
      throw TestFailure("A stream was not read.")
    }
    return page.records
  }

  private func count(_ cluster: TestCluster, _ table: Table) -> Int? {
    let all = RangeRead(
      lower: RowKey(table: table.id, hash: 0), upper: RowKey(table: TableID(table.id.rawValue + 1), hash: 0),
      consistent: true)
    guard case .page(let page)? = cluster.ask(.range(all), shard: Self.shard) else { return nil }
    return page.items.count
  }

  /// The leader of the shard is wrong, a coordinator is, or the leader and then a coordinator.
  @Test(arguments: [true, false]) func aClockThatIsWrongByADayDeletesNothing(isAhead: Bool) throws {
    let (cluster, table) = try started()
    let wrong = isAhead ? Self.trueMs + Self.wrongMs : Self.trueMs - Self.wrongMs
    for number in 1...4 {
      let write = put(table, "i\(number)", expiresIn: number * 3_600)
      #expect(ask(cluster, write, UInt64(number), atMs: Self.trueMs)?.isWritten == true)
    }
    let leader = try #require(cluster.leader(of: Self.shard))
    leader.wallTimeMs = wrong
    _ = cluster.run(ticks: 300) { false }
    #expect(try records(cluster, table).count == 4)
    #expect(count(cluster, table) == 4)

    #expect(ask(cluster, put(table, "i5", expiresIn: 3_600), 5, atMs: Self.trueMs)?.isWritten == true)
    leader.wallTimeMs = Self.trueMs
    // As a coordinator does that follows the shard's time.
    let answer = ask(cluster, put(table, "i6", expiresIn: 3_600), 6, atMs: wrong)
    if case .refused(.expired(let timeMs))? = answer {
      #expect(!isAhead)
      #expect(ask(cluster, put(table, "i6", expiresIn: 3_600), 7, atMs: timeMs)?.isWritten == true)
    } else {
      #expect(answer?.isWritten == true)
    }
    _ = cluster.run(ticks: 300) { false }
    let left = try records(cluster, table)
    #expect(left.count == 6)
    #expect(left.allSatisfy { $0.timeMs >= Self.trueMs - 10_000 && $0.timeMs <= Self.trueMs + 10_000 })
    #expect(count(cluster, table) == 6)
  }

  /// An old coordinator is far behind, and nobody has written for long: the record must not look old.
  @Test func whatIsWrittenNowIsNotOld() throws {
    let (cluster, table) = try started()
    let write = put(table, "a", expiresIn: 3_600)
    let first = ask(cluster, write, 1, atMs: Self.trueMs - Self.wrongMs)
    #expect(first?.isWritten == true)
    #expect(try records(cluster, table).allSatisfy { $0.timeMs >= Self.trueMs - 10_000 })
    // Sent again with the same time it is still known.
    #expect(ask(cluster, write, 1, atMs: Self.trueMs - Self.wrongMs) == first)
  }

  /// An earlier release took any issue time into its log.
  @Test func aShardsTimeThatIsFarAheadIsSetBack() throws {
    let node = TestNode()
    node.hasCoordinator = false
    node.wallTimeMs = Self.trueMs
    try node.start()
    let table = try node.makeTable()
    func put(_ sequence: UInt64, atMs: UInt64) throws -> Answer? {
      let stamp = OperationStamp(origin: 3, sequence: sequence, answeredBelow: 0, issuedAtMs: atMs)
      return node.ask(try .count(table, "a"), stamp)
    }
    func timeMs() -> UInt64 { node.running.replica(GroupID(Self.shard))?.timeMs ?? 0 }
    // Nobody tells this node what time it is.
    for _ in 0..<60 { node.tick(after: .milliseconds(100)) }
    #expect(try put(1, atMs: Self.trueMs + Self.wrongMs)?.isWritten == true)
    #expect(timeMs() == Self.trueMs + Self.wrongMs)

    node.hasCoordinator = true
    node.tick()
    // Writes go on: the coordinator follows the shard for now.
    #expect(try put(2, atMs: Self.trueMs) == .refused(.expired(timeMs: timeMs())))
    #expect(try put(3, atMs: timeMs())?.isWritten == true)
    for _ in 0..<65 { node.tick(after: .seconds(1)) }
    #expect(node.run { timeMs() <= Self.trueMs + 10_000 })
    #expect(try put(4, atMs: Self.trueMs)?.isWritten == true)
    // What was applied before is not applied again, also by its time of then.
    _ = try put(1, atMs: Self.trueMs + Self.wrongMs)
    #expect(node.ask(.read(table, "a"))?.counter == 3)
  }

  /// A catalog's streams that are off are shown for a day, and replicas that go are given up after 20 hours.
  @Test func theCatalogTakesTheTimeOfTheRegion() throws {
    let (cluster, made) = try started()
    let table = try #require(cluster.leader(of: .metadata)?.running.catalog?.table(made.id))
    let command = CatalogCommand.alter(table, atMs: Self.trueMs - Self.wrongMs) { $0.stream = nil }
    _ = cluster.ask(.catalogCommand(command.encode()), shard: .metadata)
    let closed = try #require(cluster.leader(of: .metadata)?.running.catalog?.table(made.id)?.closedStreams.first)
    #expect(closed.closedAtMs >= Self.trueMs - 10_000)
    #expect(closed.isShown(atMs: Self.trueMs))
  }
}
