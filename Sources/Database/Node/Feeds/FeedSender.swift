import Catalog
import Environment
import Messages
import Shards

/// Sends the changes of one table's feed from a shard that this node leads to a reader's shards. It keeps the order of
/// the feed, with one lane for each destination (TRAPS 17).
///
/// The source shard replicates the sender's progress: the cursor, up to which everything has arrived, and the newest
/// change that each destination had applied. The next leader reads on from the cursor and makes the same batches.
/// Destinations ignore changes that they already have.
struct FeedSender<Lane: ChangeLane> {
  let table: TableID
  /// Records up to here are in the lanes or done.
  private(set) var position: UInt64
  /// Ascending by address.
  private(set) var lanes: [Lane]
  /// Where the cursor is, by the newest entry that moved it.
  private var advancedTo: UInt64
  private var advancedAt = Instant.zero
  /// Changes that arrived since then.
  private var settled = 0
  /// How many shards the reader had at the last look.
  private var shardCount = 0

  private static var waitingMax: Int { 4_096 }
  private static var recordsAtOnce: Int { 512 }
  private static var bytesAtOnce: Int { 256 << 10 }
  /// A move of the cursor is an entry of the log, so it does not follow each change.
  private static var advanceInterval: Span { .milliseconds(50) }
  private static var settledMax: Int { 4_096 }

  /// - Parameter lanes: one for each shard that has applied something, ascending by address.
  init(table: TableID, from cursor: UInt64, lanes: [Lane]) {
    self.table = table
    position = cursor
    advancedTo = cursor
    self.lanes = lanes
  }

  /// Changes that have not arrived.
  var waitingCount: Int { lanes.reduce(0) { $0 + $1.count } }

  private var hasRoom: Bool {
    waitingCount < Self.waitingMax && lanes.reduce(0) { $0 + $1.bytes } < Lane.waitingBytesMax
  }

  // MARK: Reading

  /// Whether there are records to be read now.
  func canRead(_ shard: ShardMachine) -> Bool { position < shard.feedEnd(of: table) && hasRoom }

  /// The next records. Tell ``passed(_:)`` of each once its changes are in the lanes.
  func nextRecords(_ shard: ShardMachine) throws -> [ChangeRecord] {
    try shard.records(of: table, after: position, countMax: Self.recordsAtOnce, bytesMax: Self.bytesAtOnce)
  }

  mutating func passed(_ sequence: UInt64) { position = sequence }

  /// Puts a change into the lane with that address. `new` makes the lane if there is none.
  mutating func add(to address: Lane.Address, new: () -> Lane, _ change: (inout Lane) -> Void) {
    let place = lanes.indices.first { lanes[$0].address >= address } ?? lanes.count
    if place == lanes.count || lanes[place].address != address { lanes.insert(new(), at: place) }
    change(&lanes[place])
  }

  /// Asks the lane with that address, if there is one.
  func look<Found>(at address: Lane.Address, _ ask: (Lane) -> Found?) -> Found? {
    lanes.indices.first { lanes[$0].address == address }.flatMap { ask(lanes[$0]) }
  }

  mutating func removeLanes(where isGone: (Lane) -> Bool) { lanes.removeAll(where: isGone) }

  /// False if changes wait for a shard that has split. A new sender must then read them again from the cursor: they have to
  /// reach its children before any later change does (TRAPS 66).
  mutating func follow(_ map: ShardMap) -> Bool {
    guard map.shards.count != shardCount else { return true }
    shardCount = map.shards.count
    let closed = Set(map.splits.map(\.parent))
    #if GANTRY_PLANTS
      if Plants.planted == .laneOfASplitShardIsDropped { removeLanes { closed.contains($0.shard) } }
    #endif
    return !lanes.contains { $0.count > 0 && closed.contains($0.shard) }
  }

  // MARK: Sending

  /// Sends at most one batch for each lane. `next` makes the batch of a lane and hands it over as a request; it returns that
  /// request's number, or nil if nothing leaves now.
  mutating func send(now: Instant, _ next: (inout Lane) -> UInt64?) {
    for place in lanes.indices where lanes[place].count > 0 {
      if let request = next(&lanes[place]) { lanes[place].sent(request, now: now) }
    }
  }

  /// The lane of that request; nil if it is not this sender's, or was given up.
  func lane(of request: UInt64) -> Lane? { lanes.first { $0.isUnderWay(request) } }

  /// Everything up to `through` is applied where that request went. Returns how many changes arrived.
  mutating func answered(_ request: UInt64, through: UInt64) -> Int {
    guard let place = lanes.firstIndex(where: { $0.isUnderWay(request) }) else { return 0 }
    let count = lanes[place].answered(through: through)
    settled += count
    return count
  }

  /// The request was refused, or its outcome is unknown.
  ///
  /// - Parameter isHurried: an answer named another node, which is asked at once.
  mutating func failed(_ request: UInt64, isHurried: Bool, now: Instant) {
    guard let place = lanes.firstIndex(where: { $0.isUnderWay(request) }) else { return }
    lanes[place].failed(isHurried: isHurried, now: now)
  }

  // MARK: The cursor

  /// Every change up to here has arrived.
  var arrivedThrough: UInt64 {
    lanes.reduce(position) { through, lane in lane.oldest.map { min(through, $0.sequence - 1) } ?? through }
  }

  /// Where the cursor is to be moved now; nil if nothing has arrived since, or too little.
  func dueAdvance(now: Instant) -> UInt64? {
    var through = arrivedThrough
    #if GANTRY_PLANTS
      if Plants.planted == .cursorAheadOfAcknowledgement, Lane.self == RegionLane.self { through = position }
    #endif
    guard through > advancedTo, settled >= Self.settledMax || now.since(advancedAt) >= Self.advanceInterval else {
      return nil
    }
    return through
  }

  mutating func advanced(to through: UInt64, now: Instant) {
    advancedTo = through
    advancedAt = now
    settled = 0
  }
}
