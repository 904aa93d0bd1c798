import Environment
import NIOHTTP1
import Testing

@testable import CallAnalysis

struct RetryFindingTests {
  @Test(arguments: [0.001, 0.1, 0.5]) func constantPausesAreFound(pause: Double) {
    var script: CallScript = CallScript()
    script.retry(Array(repeating: pause, count: 7))
    #expect(script.kinds == [.retryWithoutBackoff])
    #expect(script.findings.first?.count == 7)
    #expect(script.findings.first?.repeatedBy == .application)
  }

  @Test func shortChainsCountTogether() {
    var script: CallScript = CallScript()
    for _ in 0..<4 { script.retry([0.001, 0.001, 0.001, 0.001]) }
    #expect(script.all.isEmpty)
    script.retry([0.001, 0.001, 0.001, 0.001])
    #expect(script.kinds == [.retryWithoutBackoff])
  }

  /// One pause in ten is up to 200 ms late, as on a busy machine.
  private func accusedRuns(chains: Int, length: Int, _ pause: (Int, Double) -> Double) -> Int {
    var random: SeededRandom = SeededRandom(seed: 1)
    var script: CallScript = CallScript()
    for _ in 0..<chains { script.retry(Array(repeating: 0, count: length)) }
    return (0..<200).count { _ in
      var now: Double = 0
      for place in script.calls.indices {
        now += pause(max(0, place % (length + 1) - 1), Double.random(in: 0..<1, using: &random))
        now += Double.random(in: 0..<(Int.random(in: 0..<10, using: &random) == 0 ? 0.2 : 0.003), using: &random)
        (script.calls[place].fromSeconds, script.calls[place].toSeconds) = (now, now)
      }
      return !FlatRetries.find(RecordedRun(script.calls)).isEmpty
    }
  }

  @Test(arguments: [(1, 7), (1, 20), (5, 4), (15, 3), (10, 12)])
  func backOffWithFullJitterIsNotAccused(chains: Int, length: Int) {
    #expect(accusedRuns(chains: chains, length: length) { min(1, 0.025 * Double(1 << $0)) * $1 } == 0)
  }

  @Test func aBusyMachineHidesFewTightLoops() {
    #expect(accusedRuns(chains: 1, length: 20) { _, _ in 0 } >= 190)
  }

  @Test func anSDKIsAccusedOnlyIfItDoesNotPauseAtAll() {
    var script: CallScript = CallScript()
    script.retry(Array(repeating: 0.2, count: 9), headers: ["amz-sdk-invocation-id": "adaptive"])
    #expect(script.all.isEmpty)
    script = CallScript()
    script.retry(Array(repeating: 0.001, count: 9), headers: ["amz-sdk-invocation-id": "no back-off"])
    #expect(script.findings.map(\.repeatedBy) == [.sdk])
  }

  @Test func aPollThroughAnOutageIsNoRetry() {
    var script: CallScript = CallScript()
    for turn in 0..<30 {
      script.call("GetItem", CallScript.key, (3..<25).contains(turn) ? .throttled : .done, after: 0.1)
    }
    #expect(script.all.isEmpty)
  }

  @Test func threadsThatBackOffInStepAreNotAccused() {
    var script: CallScript = CallScript()
    for pause in [0, 0.05, 0.1, 0.2] {
      for thread in 0..<10 { script.call("GetItem", CallScript.key, .throttled, after: thread == 0 ? pause : 0.001) }
    }
    #expect(script.all.isEmpty)
  }

  @Test(arguments: [("Boto3/1 Botocore/1", true), ("Boto3/1 Botocore/1 Resource", false)])
  func unprocessedItemsNeedPausesExceptInTheBatchWriter(agent: String, isFound: Bool) {
    var script: CallScript = CallScript()
    for first in 0..<10 { script.batch(first..<10, leaving: first + 1..<10, headers: ["user-agent": agent]) }
    #expect(script.kinds == (isFound ? [.retryWithoutBackoff] : []))
  }
}
