import Environment
import Items
import Messages
import Testing

@testable import Node

@Suite struct KeySamplerTests {
  private static func key(_ name: String, sort: Int = 0) -> RowKey {
    RowKey(table: TableID(7), partition: .string(Array(name.utf8)), sort: .string(Array("\(sort)".utf8)))
  }

  private static func window(_ sampler: inout KeySampler, _ operation: (Int) -> Operation) {
    for number in 0..<50_000 where sampler.picksNext() { sampler.sample(operation(number), of: ShardID(2)) }
    sampler.endWindow(lasting: .seconds(5))
  }

  /// The partition is asked for in a fixed rhythm, under many sort keys, among keys that never repeat.
  @Test(arguments: [2, 4]) func aHotPartitionIsFoundWithItsRate(every: Int) throws {
    var sampler: KeySampler = KeySampler()
    Self.window(&sampler) { .get(Self.key($0 % every == 1 ? "hot" : "k\($0)", sort: $0), consistent: true) }
    let found: HotPartition = try #require(sampler.hottest.first)
    #expect(sampler.hottest.count == 1 && found.key.hash == Self.key("hot").hash && found.shard == ShardID(2))
    #expect(abs(Int(found.requestsPerSecond) - 10_000 / every) < 500)
    #expect(abs(Int(found.percentOfShard) - 100 / every) <= 5)
    Self.window(&sampler) { .get(Self.key("k\($0)"), consistent: true) }
    #expect(sampler.hottest.isEmpty)
  }

  @Test(arguments: [0, 60, 95]) func aKeyWithMostRequestsIsNoReasonToSplit(percent: Int) {
    var sampler = KeySampler()
    Self.window(&sampler) { .get(Self.key($0 % 100 < percent ? "hot" : "k\($0)"), consistent: true) }
    #expect(abs(Int(sampler.spreadRate(of: ShardID(2))) - 100 * (100 - percent)) < 500)
  }

  @Test func aQueryCountsAndAScanDoesNot() {
    var sampler: KeySampler = KeySampler()
    Self.window(&sampler) { _ in .range(RangeRead(lower: Self.key("a", sort: 1), upper: Self.key("a", sort: 2))) }
    #expect(sampler.hottest.map(\.percentOfShard) == [100])
    Self.window(&sampler) { _ in .range(RangeRead(lower: Self.key("a"), upper: RowKey(table: TableID(8), hash: 0))) }
    #expect(sampler.hottest.isEmpty)
  }
}
