import Environment
import Messages
import Testing

@testable import Coordinator

/// A coordinator whose clock is wrong issues changes with the time that the nodes tell.
@Suite struct RegionTimeTests {
  /// Milliseconds since 1970 that are far from what the coordinator's own clock shows.
  private static let regionMs: UInt64 = 1_800_000_000_000

  private static func time(_ bench: Bench, _ ms: UInt64 = regionMs) -> Answer {
    .time(ClockAnswer(answeredAt: bench.now.nanoseconds, earliestMs: ms, latestMs: ms + 10))
  }

  /// A coordinator that has just connected, and the readings of its clock that it has sent.
  private func connected() -> (Bench, [Sent]) {
    var bench = Bench(isJustConnected: true)
    let told = bench.learnCatalog().filter(\.isReading)
    return (bench, told)
  }

  private func issuedAtMs(_ bench: inout Bench, token: UInt64) throws -> UInt64 {
    bench.coordinator.submit(bench.put, token: token, now: bench.now)
    let write = try #require(bench.takeRequests().first { $0.isWrite })
    bench.answer(write, .written(WriteAnswer(oldBytes: 0, newBytes: 9)))
    return try #require(write.request.stamp).issuedAtMs
  }

  @Test func changesBearTheTimeThatNodesTell() throws {
    var (bench, readings) = connected()
    #expect(Set(readings.map(\.node)).count == 3)
    bench.answer(readings[0], Self.time(bench))
    #expect((Self.regionMs...Self.regionMs + 10).contains(try issuedAtMs(&bench, token: 1)))
    // It goes on by the time that passes, whatever the wall clock does.
    bench.advance(.seconds(3))
    #expect((Self.regionMs + 3_000...Self.regionMs + 3_010).contains(try issuedAtMs(&bench, token: 2)))
  }

  @Test func theOwnClockAloneLetsNothingExpire() {
    let (bench, readings) = connected()
    #expect(bench.coordinator.ageTimeMs(now: bench.now) == nil)
    bench.answer(readings[0], Self.time(bench))
    #expect(bench.coordinator.ageTimeMs(now: bench.now) == Self.regionMs)
  }

  /// The node takes a reading that brings back what its own clock showed just before.
  @Test func theSecondReadingFollowsAtOnce() throws {
    var (bench, readings) = connected()
    let first = try #require(readings.first)
    #expect(first.reading?.takenAfter == 0)
    bench.answer(first, Self.time(bench))
    let second = try #require(bench.takeRequests().first { $0.isReading && $0.node == first.node })
    #expect(second.reading?.takenAfter == bench.now.nanoseconds)
    bench.answer(second, Self.time(bench))
    #expect(!bench.takeRequests().contains { $0.isReading && $0.node == first.node })
  }

  /// A node that stood still tells a time of long ago.
  @Test func aLateAnswerIsNotBelieved() throws {
    var (bench, readings) = connected()
    let told = try #require(readings.first)
    bench.advance(.seconds(20))
    bench.answer(told, Self.time(bench))
    #expect(try issuedAtMs(&bench, token: 1) < 2_000_000)
  }

  @Test func theFirstChangeWaitsForTheTimeAMoment() throws {
    var (bench, readings) = connected()
    let told = try #require(readings.first)
    bench.coordinator.submit(bench.put, token: 1, now: bench.now)
    #expect(!bench.takeRequests().contains(where: { $0.isWrite }))
    bench.answer(told, Self.time(bench))
    bench.advance(.milliseconds(50))
    #expect(bench.takeRequests().contains(where: { $0.isWrite }))
  }

  /// A shard's log may be ahead of every clock. Other shards are no concern of it, and it may be put right.
  @Test func aShardIsFollowedForAWhile() throws {
    var time = RegionTime()
    let now = Instant(nanoseconds: 1_000_000_000)
    time.told(AgreedTime(earliestMs: 5_000, latestMs: 5_000), now: now)
    time.follow(ShardID(1), to: 90_000, now: now)
    #expect(time.issueTimeMs(for: ShardID(1), now) == 90_000)
    #expect(time.issueTimeMs(for: ShardID(2), now) == 5_000)
    #expect(time.issueTimeMs(for: ShardID(1), now + .seconds(20)) == 25_000)
  }
}

extension Sent {
  fileprivate var reading: ClockReading? {
    if case .tellTime(let reading) = request.operation { return reading }
    return nil
  }

  fileprivate var isReading: Bool { reading != nil }
}
