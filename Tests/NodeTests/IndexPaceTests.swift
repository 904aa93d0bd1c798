import Environment
import Testing

@testable import Node

@Suite struct IndexPaceTests {
  /// Each step of 100 µs brings a turn for a shard, unless the node pauses. Returns the turns of the last of two seconds.
  private func turns(everySteps every: Int, batches: Int, shards: Int) -> Int {
    var (pace, now, turns) = (IndexPace(), Instant(nanoseconds: 1_000_000_000), 0)
    for step in 0..<20_000 {
      now = now + .microseconds(100)
      guard step % every == 0, !pace.isPaused(now: now) else { continue }
      pace.sent(batches: batches, shards: shards, now: now)
      if step >= 10_000 { turns += 1 }
    }
    return turns
  }

  @Test func oneClientWithTwoIndexesNeverWaits() { #expect(turns(everySteps: 20, batches: 3, shards: 6) == 500) }

  @Test func aBusyNodeSendsAtTheSteadyRate() { #expect(turns(everySteps: 1, batches: 10, shards: 6) == 200) }

  @Test func eachOfManyShardsHasTwentyTurnsASecond() {
    #expect(turns(everySteps: 1, batches: 200, shards: 25) == 25 * 20)
  }
}
