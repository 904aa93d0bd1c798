import Environment
import Items
import Messages
import Testing

@testable import Node
@testable import Shards

/// One source shard's index sender against a model of three shards with rows. Batches come late, twice or never, and leaders
/// change.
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
  private let deleteLanesSince: UInt64
  var flights: [(request: UInt64, shard: ShardID, batch: IndexBatch)] = []
  private var requests: UInt64 = 0
  private var now = Instant(nanoseconds: 1_000_000_000)

  init(deleteLanesSince: UInt64) {
    self.deleteLanesSince = deleteLanesSince
    state.add(Self.index, since: 0, .walked(through: 0))
    sender = IndexSender(table: Self.table, state)
  }

  static func key(_ item: UInt8, _ group: UInt64) -> RowKey {
    RowKey(bytes: RowKey(table: index, hash: group).bytes + [item])
  }

  static func shard(of key: RowKey) -> ShardID { ShardID(1 + UInt32(key.hash % 3)) }

  var wantedRows: Set<RowKey> { Set(groups.map { Self.key($0.key, $0.value) }) }

  var isSettled: Bool { sender.feed.arrivedThrough == UInt64(records.count) }

  func shards(withRowsOf item: UInt8) -> [ShardID] { rows.filter { $0.bytes.last == item }.map(Self.shard) }

  mutating func write(_ item: UInt8, group: UInt64?) {
    guard groups[item] != group else { return }
    records.append(Record(item: item, old: groups[item], new: group))
    groups[item] = group
  }

  mutating func send() {
    for (place, record) in records.enumerated().dropFirst(Int(sender.feed.position)) {
      let sequence = UInt64(place + 1)
      let put = record.new.map { IndexBatch.Row(key: Self.key(record.item, $0), item: EncodedItem(trusted: [])) }
      let origin = IndexSender.Origin(
        item: RowKey(bytes: [record.item]), sequence: sequence, usesDeleteLanes: sequence > deleteLanesSince)
      sender.take(
        [(Self.index, put, record.old.map { Self.key(record.item, $0) })], of: origin, state, Self.shard, now: now)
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

  mutating func changeLeader() { sender = IndexSender(table: Self.table, state) }

  /// Returns the number of round trips.
  mutating func settle() -> Int {
    var rounds = 0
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
  @Test(arguments: UInt64(1)...40) func rowsFollowTheirItemsWhateverArrivesLate(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    var model = IndexModel(deleteLanesSince: seed % 2 * random.below(60))
    var seen: Set<UInt8> = []
    for _ in 0..<600 {
      switch random.below(20) {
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
      default: if random.chance(1, in: 4) { model.changeLeader() }
      }
      for item: UInt8 in 0..<5 {
        let shards = model.shards(withRowsOf: item)
        #expect(Set(shards).count == shards.count, "A shard has two rows of the item \(item).")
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
