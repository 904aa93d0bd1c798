import Catalog
import Environment
import Items
import Messages
import Testing

@testable import Node
@testable import Shards

/// One source shard's index sender against a model of three shards with rows. Batches come late, twice or never, leaders
/// change, and shards split.
private struct IndexModel {
  struct Record {
    var item: UInt8
    var old: UInt64?
    var new: UInt64?
  }

  static let table = TableID(8)
  static let index = TableID(9)

  /// Record `n` has the sequence `n + 1`.
  private(set) var records: [Record] = []
  private(set) var rows: Set<RowKey> = []
  private var groups: [UInt8: UInt64] = [:]
  private var arrived: [[ShardID]: UInt64] = [:]
  private var state = FeedState()
  private var sender: IndexSender
  private static let firstMap = ShardMap.initial(shards: 3, nodes: [NodeID(1)], replication: 1)
  private var members = ClusterMembers(first: [], metadata: [], map: firstMap)
  /// Oldest first.
  private(set) var maps = [firstMap]
  private var routes: IndexRoutes
  var flights: [(request: UInt64, shard: ShardID, batch: IndexBatch)] = []
  private var requests: UInt64 = 0
  private var now = Instant(nanoseconds: 1_000_000_000)

  init(deleteLanesSince: UInt64) {
    routes = IndexRoutes(map: Self.firstMap, firstMap: Self.firstMap, laneStarts: [deleteLanesSince])
    state.add(Self.index, since: 0, .walked(through: 0))
    sender = IndexSender(table: Self.table, state)
  }

  static func key(_ item: UInt8, _ group: UInt64) -> RowKey {
    RowKey(bytes: RowKey(table: index, hash: group &* 0x9E37_79B9_7F4A_7C15).bytes + [item])
  }

  private var map: ShardMap { maps[maps.count - 1] }

  var wantedRows: Set<RowKey> { Set(groups.map { Self.key($0.key, $0.value) }) }

  var isSettled: Bool { sender.feed.arrivedThrough == UInt64(records.count) }

  func shards(withRowsOf item: UInt8) -> [ShardID] {
    rows.filter { $0.bytes.last == item }.map { map.shard(for: $0.hash).id }
  }

  mutating func write(_ item: UInt8, group: UInt64?) {
    guard groups[item] != group else { return }
    records.append(Record(item: item, old: groups[item], new: group))
    groups[item] = group
  }

  mutating func split(at hash: UInt64) throws {
    var next = map
    let parent = map.shard(for: hash).id
    let split = ShardSplit(
      parent: parent, hashes: try #require(map.range(of: parent)), firstChild: ShardID(UInt32(2 + 2 * maps.count)),
      phase: .released)
    members.splits.append(split)
    next.follow(members)
    maps.append(next)
    for (lane, number) in arrived where lane[0] == parent {
      for child in split.children { arrived[[child, lane[1]]] = number }
    }
  }

  mutating func learnMap() { routes.map = map }

  mutating func deepenLanes() {
    while routes.laneStarts.count <= sender.wantedLaneDepth { routes.laneStarts.append(UInt64(records.count)) }
  }

  mutating func send() {
    sender.follow(routes.map, state)
    for (place, record) in records.enumerated().dropFirst(Int(sender.feed.position)) {
      let sequence = UInt64(place + 1)
      let put = record.new.map { IndexBatch.Row(key: Self.key(record.item, $0), item: EncodedItem(trusted: [])) }
      let origin = IndexSender.Origin(item: RowKey(bytes: [record.item]), sequence: sequence)
      sender.take(
        [(Self.index, put, record.old.map { Self.key(record.item, $0) })], of: origin, state, routes, now: now)
    }
    var (sent, request) = (flights, requests)
    sender.send(from: ShardID(1), .init(delay: .zero, bytesMax: 1 << 20), now: now) { shard, batch in
      request += 1
      sent.append((request, shard, batch))
      return request
    }
    (flights, requests) = (sent, request)
  }

  mutating func deliver(_ place: Int, answers: Bool = true) {
    let (request, shard, batch) = flights[place]
    guard map.split(of: shard) == nil else { return }
    let known = arrived[[shard, batch.source]] ?? 0
    if batch.predecessor <= known {
      for change in batch.changes where change.sequence > known {
        if let put = change.put { rows.insert(put.key) }
        if let delete = change.delete { rows.remove(delete) }
        arrived[[shard, batch.source]] = change.sequence
      }
    }
    if answers { _ = sender.answered(request, through: arrived[[shard, batch.source]] ?? 0) }
  }

  mutating func passTimeout() { now = now + IndexLane.timeout }

  mutating func advance() {
    guard let advance = sender.advance(now: now) else { return }
    sender.proposed(advance, now: now)
    state.advance(advance)
  }

  mutating func changeLeader(knowingMap number: Int) {
    sender = IndexSender(table: Self.table, state)
    routes.map = maps[number]
  }

  /// Returns the number of round trips.
  mutating func settle() -> Int {
    var rounds = 0
    learnMap()
    passTimeout()
    while !isSettled, rounds < 10_000 {
      flights = []
      send()
      for place in flights.indices { deliver(place) }
      rounds += 1
    }
    return rounds
  }
}

@Suite struct DeleteLaneTests {
  /// The items below 3 are never deleted. Odd seeds begin without delete lanes.
  @Test(arguments: UInt64(1)...40, [false, true])
  func rowsFollowTheirItemsWhateverArrivesLate(seed: UInt64, splits: Bool) throws {
    var random = SeededRandom(seed: seed)
    var model = IndexModel(deleteLanesSince: seed % 2 * random.below(60))
    var seen: Set<UInt8> = []
    for _ in 0..<600 {
      switch random.below(splits ? 22 : 20) {
      case 0...4:
        let item = UInt8(random.below(5))
        model.write(item, group: item >= 3 && random.chance(1, in: 3) ? nil : random.below(6))
      case 5...8: model.send()
      case 9...15 where !model.flights.isEmpty:
        let place = Int(random.below(UInt64(model.flights.count)))
        model.deliver(place, answers: !random.chance(1, in: 10))
        if !random.chance(1, in: 5) { model.flights.remove(at: place) }
      case 16: model.passTimeout()
      case 17, 18: model.advance()
      case 20: if random.chance(1, in: 4) { try model.split(at: random.next()) }
      case 21: if random.chance(1, in: 3) { model.deepenLanes() } else { model.learnMap() }
      default:
        if random.chance(1, in: 4) { model.changeLeader(knowingMap: Int(random.below(UInt64(model.maps.count)))) }
      }
      for item: UInt8 in 0..<5 {
        let shards = model.shards(withRowsOf: item)
        #expect(splits || Set(shards).count == shards.count, "A shard has two rows of the item \(item).")
        if item < 3, !shards.isEmpty { seen.insert(item) }
        #expect(!seen.contains(item) || !shards.isEmpty, "The item \(item) left the index.")
      }
    }
    _ = model.settle()
    #expect(model.isSettled && model.rows == model.wantedRows)
  }

  /// The worst case: each put waits for the delete before it, and each delete for its put.
  @Test func anItemThatAlternatesBetweenTwoShardsTakesTwoRoundTripsForEachMove() {
    var model = IndexModel(deleteLanesSince: 0)
    for move: UInt64 in 0...100 { model.write(1, group: move % 2) }
    #expect(model.settle() <= 200)
    #expect(model.rows == model.wantedRows)
  }

  @Test func movesBetweenChildrenAreAsFastOnceTheLanesAreDeeper() throws {
    var (model, random) = (IndexModel(deleteLanesSince: 0), SeededRandom(seed: 1))
    for _ in 0..<6 { try model.split(at: random.next()) }
    let rounds = (0..<3).map { _ in
      model.deepenLanes()
      for item: UInt8 in 0..<250 { model.write(item, group: random.below(100)) }
      return model.settle()
    }
    #expect(rounds[1] > 2 && rounds[2] == 2)
    #expect(model.rows == model.wantedRows)
  }

  /// Without delete lanes, an index took only a few moves in each round trip, and fell behind its table.
  @Test func manyMovesArriveInTwoRoundTrips() {
    func rounds(deleteLanesSince: UInt64) -> Int {
      var (model, random) = (IndexModel(deleteLanesSince: deleteLanesSince), SeededRandom(seed: 1))
      for item: UInt8 in 0..<250 { model.write(item, group: random.below(100)) }
      _ = model.settle()
      for item: UInt8 in 0..<250 { model.write(item, group: random.below(100)) }
      defer { #expect(model.rows == model.wantedRows) }
      return model.settle()
    }
    #expect(rounds(deleteLanesSince: 0) == 2)
    #expect(rounds(deleteLanesSince: .max) > 40)
  }
}
