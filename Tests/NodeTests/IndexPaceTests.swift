import Environment
import Testing

@testable import Node

@Suite struct IndexPaceTests {
  /// The times of the rounds, if a change comes every so many milliseconds.
  private func rounds(changeEveryMs: Int, duringMs: UInt64, fromMs: UInt64 = 0) -> [UInt64] {
    var pace = IndexPace()
    return stride(from: fromMs, to: fromMs + duringMs, by: changeEveryMs).filter { timeMs in
      let now = Instant(nanoseconds: (timeMs - fromMs) * 1_000_000)
      guard !pace.isPaused(now: now, timeMs: timeMs) else { return false }
      pace.beganRound(now: now, timeMs: timeMs)
      return true
    }
  }

  @Test func aShortBurstNeverWaits() { #expect(rounds(changeEveryMs: 1, duringMs: 100).count == 100) }

  @Test func rareChangesNeverWait() { #expect(rounds(changeEveryMs: 75, duringMs: 60_000).count == 800) }

  @Test(arguments: [0, 7, 33]) func busyNodesHaveTheirRoundsTogether(startMs: UInt64) {
    let late = rounds(changeEveryMs: 1, duringMs: 3_000, fromMs: startMs).filter { (1_200..<2_400).contains($0) }
    #expect(late == Array(stride(from: 1_200, to: 2_400, by: 60)))
  }
}
