import Bytes
import Catalog
import Environment
import Items
import Messages
import Store
import Testing

@testable import Shards

/// The expiry index beside a scan of all items.
@Suite struct ExpiryIndexTests {
  private static let start = 1_800_000_000
  private static let fiveYears = 5 * 365 * 86_400
  private let table = TestShard.table

  @discardableResult private func configure(_ shard: TestShard, by attribute: String?) -> [ShardMachine.Effect] {
    let version = (shard.machine.settings(of: table)?.version ?? 0) + 1
    let name = attribute.map { Array($0.utf8) }
    return shard.command(.configure(TableSettings(id: table, key: TestShard.key, version: version, timeToLive: name)))
  }

  private func due(_ shard: TestShard, at second: Int) throws -> [RowKey] {
    try shard.machine.due(in: table, rowsMax: 999, bytesMax: .max, atMs: UInt64(second) * 1_000).expired.map(\.key)
  }

  private func indexRows(_ shard: TestShard) throws -> [[UInt8]] {
    guard let rows = shard.machine.expiries.byTable[table]?.rows else { return [] }
    return try shard.machine.rows(rows, after: nil, rowsMax: .max, bytesMax: .max).found.map(\.key)
  }

  /// A hundred items, of which one expires each second.
  private func filledShard() throws -> TestShard {
    let shard = try TestShard()
    for n in 0..<100 { shard.put(rowKey("k\(n)"), item("k\(n)", 0, ["a": .number(Number(Self.start + n))])) }
    configure(shard, by: "a")
    shard.command(.entry(FillExpiryIndex(table: table)))
    return shard
  }

  @Test(arguments: 1...3 as ClosedRange<UInt64>) func itFindsWhatAScanFinds(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    func below(_ count: Int) -> Int { Int(random.below(UInt64(count))) }
    var (now, found) = (Self.start, 0)
    func time() throws -> AttributeValue {
      let near = now + below(40) - 10
      let texts = ["\(near)", "\(near).5", "\(near).00000000000000000001", "\(near - Self.fiveYears)", "-1", "1e30"]
      return below(9) == 0 ? .text("\(near)") : .number(try Number(parsing: Array(texts[below(6)].utf8)))
    }
    let shard = try TestShard(isReady: false)
    try shard.follow()
    shard.command(.own(0...UInt64.max))
    configure(shard, by: "a")
    for _ in 0..<800 {
      let name = "k\(below(30))"
      switch below(50) {
      case 0: configure(shard, by: ["a", "b", "b", nil][below(4)])
      case 1:
        try shard.flush()
        try shard.reopen()
      case 2..<10: shard.command(.entry(FillExpiryIndex(table: table, rowsMax: 8)))
      case 10..<18: now += below(9) - 3
      case 18..<22: shard.command(.delete(rowKey(name)))
      default: shard.put(rowKey(name), item(name, 0, ["a": try time(), "b": try time()]))
      }
      found += try compare(shard, at: now, expires: below(3) == 0)
    }
    #expect(found > 100)
    #expect(try shard.checksum() == shard.follower?.checksum())
    for number in 0..<30 { shard.command(.delete(rowKey("k\(number)"))) }
    #expect(try indexRows(shard).isEmpty, "No key of a deleted item stays.")
  }

  /// Returns how many items the index found.
  private func compare(_ shard: TestShard, at second: Int, expires: Bool) throws -> Int {
    let atMs = UInt64(second) * 1_000
    let model = try shard.machine.expired(in: table, from: nil, rowsMax: .max, bytesMax: .max, atMs: atMs).expired
    #expect(model.isEmpty || shard.machine.tablesToSweep(atMs: atMs, asLeader: true) == [table])
    let keys = try due(shard, at: second)
    if !shard.machine.lacksExpiryIndex(table) { #expect(keys.sorted() == model.map(\.key)) }
    for (key, item) in model where expires { shard.command(.expire(Expiry(key: key, item: item, atMs: atMs))) }
    return keys.count
  }

  @Test func itReadsOnlyWhatIsDue() throws {
    let shard = try filledShard()
    let before = shard.machine.store.rowsScanned
    #expect(try due(shard, at: Self.start - 60).isEmpty)
    #expect(shard.machine.tablesToSweep(atMs: UInt64(Self.start - 55) * 1_000, asLeader: true).isEmpty)
    #expect(try due(shard, at: Self.start + 1) == [rowKey("k0"), rowKey("k1")])
    #expect(shard.machine.store.rowsScanned - before == 3)
  }

  @Test func anItemThatIsBeingWrittenIsFoundLater() throws {
    let shard = try filledShard()
    shard.submit(ItemWrite(key: rowKey("k0"), action: .put(item("k0", 0, ["a": .number(Number(Self.start))]))))
    #expect(try due(shard, at: Self.start + 1) == [rowKey("k1")])
    shard.apply()
    #expect(try due(shard, at: Self.start + 1) == [rowKey("k0"), rowKey("k1")])
  }

  @Test(arguments: [true, false]) func itsRowsGoWithTheSettingOrTheTable(drops: Bool) throws {
    let shard = try filledShard()
    let rows = RowRange.part(1, of: .expiries)
    #expect(try shard.machine.rowRanges.contains(rows) && shard.machine.orphans().isEmpty)
    let effect = drops ? shard.machine.drop(table) : configure(shard, by: nil).first
    let removed: [RowRange] = if case .removeRows(let ranges)? = effect { ranges } else { [] }
    #expect(removed.contains(rows) && !shard.machine.rowRanges.contains(rows))
    #expect(try shard.machine.orphans().contains(rows))
    #expect(shard.machine.tables[table]?.isPlain != false)
  }

  @Test func aRowGoesToTheChildThatGetsItsItem() throws {
    let shard = try filledShard()
    let hashes = try indexRows(shard).map { $0.withUnsafeBytes(ShardMachine.hash(ofRow:)) }
    #expect(hashes == (0..<100).map { rowKey("k\($0)").hash })
    shard.machine.stage = .emptied
    #expect(try shard.machine.orphans().contains(.part(1, of: .expiries)))
  }
}
