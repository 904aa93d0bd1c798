import Environment
import Foundation
import Items
import Testing

@testable import PostgreSQL
@testable import Sink
@testable import Streams

/// Random histories of a table against a plain model (``RandomShop``). `GANTRY_MIRROR_SEEDS=1000 swift test --filter
/// RandomMirrorTests` runs as many as one likes; `GANTRY_MIRROR_SEEDS=17-17` one of them.
@Suite(.needsPostgres) struct RandomMirrorTests {
  static let seeds: ClosedRange<UInt64> = {
    let ends = (ProcessInfo.processInfo.environment["GANTRY_MIRROR_SEEDS"] ?? "12").split(separator: "-")
    let numbers = ends.compactMap { UInt64($0) }
    return numbers.count == 2 ? numbers[0]...numbers[1] : 1...(numbers.first ?? 12)
  }()

  private static let emptied = """
    DELETE FROM line; DELETE FROM orders; DELETE FROM slot; DELETE FROM customer; DELETE FROM gantry_mirror;
    DELETE FROM gantry_tombstones; DELETE FROM gantry_parked; DELETE FROM gantry_rivals;
    DELETE FROM gantry_dead_letters; DELETE FROM gantry_shards; DELETE FROM gantry_pinned_bases;
    """

  /// The records of a history by stream shard: each item's come through one, in order. A scan comes between two halves.
  private struct History {
    var shop: RandomShop
    var halves: [[[ReceivedRecord]]]
    let scanned: [AttributeMap]

    init(seed: UInt64, shards: Int, changes: Int) {
      shop = RandomShop(seed: seed)
      let empty = Array(repeating: [ReceivedRecord](), count: shards)
      halves = [empty, empty]
      for _ in 0..<changes / 2 {
        if let record = shop.change() { Self.add(record, to: &halves[0]) }
      }
      scanned = shop.items.values.map(\.item)
      for _ in changes / 2..<changes {
        if let record = shop.change() { Self.add(record, to: &halves[1]) }
      }
      for record in shop.mend() { Self.add(record, to: &halves[1]) }
    }

    private static func add(_ record: ReceivedRecord, to shards: inout [[ReceivedRecord]]) {
      shards[Int(ItemIdentity(record.keys, of: TestBench.shape)!.id[0]) % shards.count].append(record)
    }

    /// Of a shard.
    func records(_ shard: Int) -> [ReceivedRecord] { halves[0][shard] + halves[1][shard] }
  }

  /// A load whose items are published while the second half of the changes is read.
  private struct Load {
    let lease: LoadLease
    var rest: ArraySlice<BatchEntry>

    init(_ items: [AttributeMap], _ bench: TestBench) throws {
      let table = LoadTable(connection: bench.connection, table: TestBench.table)
      try table.begin(segments: 1)
      lease = try #require(try table.take(owner: "loader")).lease
      rest =
        items.map { item in
          .change(
            ItemChange(
              identity: ItemIdentity(item, of: TestBench.shape)!, event: .insert, sequence: .zero,
              changedAt: StagedChunk.now(), image: item))
        }[...]
    }

    mutating func publish(_ count: Int, _ bench: TestBench) throws {
      let place = BatchPlace(stream: StagedChunk.streamName, shard: lease.table, fence: { [lease] _ in lease.fence() })
      _ = try bench.applier.apply(Array(rest.prefix(count)), from: place, on: bench.connection)
      rest = rest.dropFirst(count)
    }

    /// Returns how many items neither the load nor a record has shown.
    func finish(_ bench: TestBench) throws -> Int {
      let missed = try bench.count("gantry_mirror WHERE generation < \(lease.generation)")
      guard missed == 0 else { return missed }
      try bench.connection.query("UPDATE gantry_load_segments SET is_finished = true")
      let table = LoadTable(connection: bench.connection, table: lease.table)
      for state in [.waiting, .publishing, .removing] as [LoadState] { try table.move(lease, to: state) }
      try table.finish(lease)
      return 0
    }
  }

  /// Tries again what was refused, until nothing is. Rows that waited for what was refused at first are found by the sweep.
  private func settle(_ bench: TestBench) throws {
    for _ in 0..<20 {
      let report = try LetterRetry(applier: bench.applier, connection: bench.connection).run(.all)
      let found = try Sweep(schema: bench.schema, connection: bench.connection).run().found
      if report.refused == 0, found == 0 { break }
    }
  }

  private func compare(_ history: History, _ bench: TestBench, _ what: String) throws -> Bool {
    try settle(bench)
    let (found, expected) = (try RandomShop.found(bench.connection), history.shop.expected)
    let letters = try bench.column("SELECT target_table || ': ' || reason FROM gantry_dead_letters")
    #expect(found == expected, "\(what)")
    #expect(letters.isEmpty, "\(what)")
    #expect(try bench.count("gantry_mirror") == history.shop.items.count, "\(what)")
    return found == expected && letters.isEmpty
  }

  @Test(
    "Batches of any size from any shard, a load among them, and connections that break: every row is as the model says")
  func interleaved() throws {
    let bench = try TestBench(mapping: RandomShop.mapping, schema: RandomShop.tables)
    for seed in Self.seeds {
      try bench.connection.script(Self.emptied)
      var random = SeededRandom(seed: seed &* 7_919)
      let history = History(seed: seed, shards: seed % 3 == 0 ? 1 : 4, changes: 160)
      var leases: [ShardLease] = []
      for index in history.halves[0].indices { leases.append(try bench.lease("s\(index)")) }
      try read(history.halves[0], leases, &random, bench)
      if seed % 2 == 0 {
        var (load, pace) = (try Load(history.scanned, bench), SeededRandom(seed: seed))
        try read(history.halves[1], leases, &random, bench) { try load.publish(Int(pace.below(8)), bench) }
        try load.publish(.max, bench)
        #expect(try load.finish(bench) == 0, "seed \(seed)")
      } else {
        try read(history.halves[1], leases, &random, bench)
      }
      guard try compare(history, bench, "seed \(seed)") else { return }
    }
  }

  /// Applies the records of all shards, a batch of one shard after one of another.
  private func read(
    _ shards: [[ReceivedRecord]], _ leases: [ShardLease], _ random: inout SeededRandom, _ bench: TestBench,
    meanwhile: () throws -> Void = {}
  ) throws {
    var (rest, connection) = (shards.map { $0[...] }, try Connection(bench.target))
    while rest.contains(where: { !$0.isEmpty }) {
      let shard = Int(random.below(UInt64(rest.count)))
      let batch = rest[shard].prefix(Int(1 + random.below(12)))
      if batch.isEmpty { continue }
      if random.chance(1, in: 12) { Self.breakLater(connection, after: Int(random.below(12)), bench) }
      do {
        try bench.apply(Array(batch), leases[shard], on: connection)
        rest[shard] = rest[shard].dropFirst(batch.count)
      } catch let error as PostgresError where error.isConnectionLost {
        connection = try Connection(bench.target)
        // What was committed tells where to go on.
        let position = try bench.column("SELECT position FROM gantry_shards WHERE shard = 's\(shard)'")[0]
        rest[shard] = rest[shard].drop { record in SequenceNumber(position).map { record.sequence <= $0 } ?? false }
      }
      try meanwhile()
    }
  }

  /// As if the sink or PostgreSQL were killed at one of its statements.
  private static func breakLater(_ connection: Connection, after count: Int, _ bench: TestBench) {
    var left = count
    let victim = connection.processID
    connection.beforeSend = { _ in
      left -= 1
      if left == 0 { try? bench.connection.terminate(backend: victim) }
    }
  }

  @Test("Four shards at once: every row is what the model says") func atOnce() async throws {
    let bench = try TestBench(mapping: RandomShop.mapping, schema: RandomShop.tables)
    for seed in Self.seeds {
      try bench.connection.script(Self.emptied)
      let history = History(seed: seed &+ 1_000_000, shards: 4, changes: 240)
      try await withThrowingTaskGroup { group in
        for index in history.halves[0].indices {
          let records = history.records(index)
          let (lease, session) = (try bench.lease("s\(index)"), Session(bench.target))
          let (applier, reader) = (bench.applier, bench.reader)
          group.addTask {
            defer { session.end() }
            var random = SeededRandom(seed: seed &* 31 &+ UInt64(index))
            var rest = records[...]
            while !rest.isEmpty {
              let batch = rest.prefix(Int(1 + random.below(12))).map(reader.entry)
              rest = rest.dropFirst(batch.count)
              let place = BatchPlace(stream: lease.stream, shard: lease.shard, fence: { lease.fence($0) })
              _ = try await session.run { try applier.apply(batch, from: place, on: $0) }
            }
          }
        }
        try await group.waitForAll()
      }
      guard try compare(history, bench, "seed \(seed)") else { return }
    }
  }
}
