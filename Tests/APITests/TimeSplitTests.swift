import Environment
import Messages
import Testing

@testable import Coordinator
@testable import DataAPI

@Suite struct TimeSplitTests {
  private static func at(_ ms: UInt64) -> Instant { Instant(nanoseconds: ms * 1_000_000) }

  /// - Parameter steps: when the node appended, synced, committed and answered. Nil: it gave no answer.
  private func attempt(node: UInt32, _ sent: ClosedRange<UInt64>, steps: [UInt64]?) -> CallAttempt {
    var attempt = CallAttempt(
      shard: ShardID(1), node: NodeID(.init(node)), isToQuorum: false, sentAt: Self.at(sent.lowerBound), request: 1)
    attempt.endedAt = Self.at(sent.upperBound)
    guard let steps = steps?.map({ $0 * 1_000_000 }) else { return attempt }
    var timing = RequestTiming(request: 1)
    timing.index = steps[0] > 0 ? 7 : 0
    timing.appendedNs = steps[0]
    timing.syncedNs = steps[1]
    timing.committedNs = steps[2]
    timing.answeredNs = steps[3]
    attempt.isAnswered = true
    attempt.timing = timing
    return attempt
  }

  private func parts(_ calls: [TimedCall], until endMs: UInt64, isDelayed: Bool = false) -> [String: UInt64] {
    let split = TimeSplit(calls, from: .zero, to: Self.at(endMs), isDelayed: isDelayed)
    return Dictionary(
      uniqueKeysWithValues: split.parts.map { part in
        (part.cause.rawValue + (part.attempt.map { " \($0.node.rawValue)" } ?? ""), part.time.nanoseconds / 1_000_000)
      })
  }

  private func call(_ time: ClosedRange<UInt64>, _ attempts: CallAttempt...) -> TimedCall {
    TimedCall(start: Self.at(time.lowerBound), end: Self.at(time.upperBound), attempts: attempts)
  }

  @Test func aWriteIsSplitByItsSteps() {
    let write = call(1...101, attempt(node: 2, 1...101, steps: [3, 63, 93, 98]))
    #expect(
      parts([write], until: 102) == ["queue": 2, "network 2": 4, "queue 2": 8, "disk 2": 60, "followers 2": 28])
  }

  @Test func aSyncThatTheFollowersOvertookLastsUntilTheAnswer() {
    #expect(
      parts([call(0...9, attempt(node: 1, 0...9, steps: [1, 0, 8, 9]))], until: 9) == ["queue 1": 1, "disk 1": 8])
  }

  @Test func silenceAndGapsAreTheWaitForALeader() {
    let read = call(0...900, attempt(node: 1, 100...600, steps: nil), attempt(node: 2, 898...900, steps: [0, 0, 0, 2]))
    #expect(parts([read], until: 900) == ["leader": 100, "leader 1": 798, "queue 2": 2])
  }

  @Test func aRuleExplainsTheTimeBeforeTheFirstCall() {
    let read = call(50...52, attempt(node: 1, 50...52, steps: [0, 0, 0, 2]))
    #expect(parts([read], until: 52, isDelayed: true) == ["delay": 50, "queue 1": 2])
  }

  @Test func thePartsAddUpWhateverOverlaps() {
    var random = SeededRandom(seed: 1)
    func span(in time: ClosedRange<UInt64>) -> ClosedRange<UInt64> {
      let ends = (0..<2).map { _ in time.lowerBound + random.below(UInt64(time.count)) }.sorted()
      return ends[0]...ends[1]
    }
    for _ in 0..<2_000 {
      let calls = (0..<random.below(4)).map { _ in
        let time = span(in: 0...100)
        let attempts = (0..<random.below(5)).map { node in
          attempt(
            node: UInt32(node + 1), span(in: time), steps: node == 1 ? nil : (0..<4).map { _ in random.below(40) })
        }
        return TimedCall(start: Self.at(time.lowerBound), end: Self.at(time.upperBound), attempts: attempts)
      }
      #expect(parts(calls, until: 100).values.reduce(0, +) == 100)
    }
  }
}
