import Coordinator
import Environment
import Messages
import Testing

@Suite struct CallAttemptTests {
  /// The ids that are announced as timed, and the requests.
  private func sent(_ bench: Bench) -> (timed: [UInt64], requests: [Sent]) {
    var sent: (timed: [UInt64], requests: [Sent]) = ([], [])
    for (node, bytes) in bench.coordinator.takeEffects().frames {
      switch try? OperationFrame(bytes) {
      case .timed(let requests): sent.timed += requests
      case .requests(let requests): sent.requests += requests.map { Sent(node: node, request: $0) }
      default: Issue.record("A coordinator sent another kind of frame.")
      }
    }
    return sent
  }

  @Test func onlyATracedCallAsksForTimings() throws {
    var bench: Bench = Bench()
    bench.learnCatalog()
    _ = try bench.meetLeader()
    bench.coordinator.trace(1)
    // Writes would wait until the node has told its time.
    let read: Call = .get(bench.key, consistent: true)
    for token: UInt64 in 1...2 { bench.coordinator.submit(read, token: token, now: bench.now) }
    let (timed, requests) = sent(bench)
    let reads: [Sent] = requests.filter { $0.isRead(of: bench.key) }
    try #require(reads.count == 2)
    #expect(timed == [reads[0].request.id])
    #expect(bench.coordinator.takeAttempts(of: 1).count == 1)
    #expect(bench.coordinator.takeAttempts(of: 2).isEmpty)
  }

  @Test func aLostAttemptAndItsRepeatAreBothKept() throws {
    var bench: Bench = Bench()
    bench.learnCatalog()
    let leader: NodeID = try bench.meetLeader()
    bench.coordinator.trace(1)
    bench.coordinator.submit(bench.put, token: 1, now: bench.now)
    _ = sent(bench)
    bench.coordinator.linkDown(leader, now: bench.now)
    bench.advance(.milliseconds(200))
    let again: Sent = try #require(sent(bench).requests.filter(\.isWrite).onlyElement)
    var timing: RequestTiming = RequestTiming(request: again.request.id)
    (timing.index, timing.appendedNs, timing.syncedNs, timing.committedNs, timing.answeredNs) = (7, 1, 2, 3, 4)
    bench.coordinator.received(OperationFrame.encode(timings: [timing])[0], from: again.node, now: bench.now)
    bench.coordinator.received(OperationFrame.encode(merging: [timing.request])[0], from: again.node, now: bench.now)
    bench.answer(again, .written(WriteAnswer(oldBytes: 0, newBytes: 9)))
    let attempts: [CallAttempt] = bench.coordinator.takeAttempts(of: 1)
    #expect(attempts.map(\.node) == [leader, again.node])
    #expect(attempts.map(\.isAnswered) == [false, true])
    #expect(attempts.map(\.timing) == [nil, timing])
    #expect(attempts.map(\.metMerge) == [false, true])
    #expect(bench.coordinator.takeAttempts(of: 1).isEmpty)
  }
}
