import Coordinator
import Environment
import Items
import Messages
import Testing

struct SlowNodeTests {
  /// Runs one call against nodes that take so long for each of its answers. They answer pings at once.
  private func outcomes(of call: Call, _ answer: Answer, delayMs: UInt64, _ bench: inout Bench) -> [String] {
    bench.learnCatalog()
    bench.coordinator.submit(call, token: 1, now: bench.now)
    var queue: [(due: Instant, sent: Sent)] = []
    for _ in 0...500 {
      for sent in bench.takeRequests() {
        if sent.isWrite || sent.isRead(of: bench.key) {
          queue.append((bench.now + .milliseconds(delayMs), sent))
        } else {
          bench.answer(sent, .refused(.notLeader(leader: nil)))
        }
      }
      bench.advance(.milliseconds(20))
      while let next = queue.first, next.due <= bench.now { bench.answer(queue.removeFirst().sent, answer) }
    }
    return bench.outcomes()
  }

  @Test(arguments: [600, 1_500, 3_000] as [UInt64]) func aCallEndsWellIfEveryAnswerIsLate(delayMs: UInt64) {
    var (reader, writer) = (Bench(), Bench())
    #expect(outcomes(of: .get(reader.key, consistent: true), .item(nil), delayMs: delayMs, &reader) == ["1 item"])
    let written = Answer.written(WriteAnswer(oldBytes: 0, newBytes: 9))
    #expect(outcomes(of: writer.put, written, delayMs: delayMs, &writer) == ["1 written"])
  }

  /// Each repeat would add to the queue that made the first request slow.
  @Test func noWriteIsRepeatedWhileALongQueueMoves() throws {
    var bench = Bench()
    bench.learnCatalog()
    bench.advance(.seconds(2))
    try bench.meetLeader()
    for token: UInt64 in 1...150 { bench.coordinator.submit(bench.put, token: token, now: bench.now) }
    var repeats = 0
    for sent in bench.takeRequests().filter(\.isWrite) {
      bench.advance(.milliseconds(20))
      bench.answer(sent, .written(WriteAnswer(oldBytes: 0, newBytes: 9)))
      repeats += bench.takeRequests().count(where: \.isWrite)
    }
    #expect(repeats == 0 && bench.outcomes().count { $0.hasSuffix("written") } == 150)
  }

  /// The link is silent while the item passes, or because its node is gone.
  @Test(arguments: [false, true]) func aLargePutIsRepeatedOnlyForAnotherLeader(hasSuccessor: Bool) throws {
    var bench = Bench()
    bench.learnCatalog()
    bench.advance(.seconds(2))
    let leader = try bench.meetLeader()
    var item = AttributeMap()
    item[[1]] = .binary(Array(repeating: 0, count: 100_000))
    bench.coordinator.submit(
      .write(ItemWrite(key: bench.key, action: .put(EncodedItem(item)))), token: 1, now: bench.now)
    let named = hasSuccessor ? leader.next : nil
    var receivers: [NodeID] = []
    for _ in 0..<100 where receivers.count < 2 {
      for sent in bench.takeRequests() {
        if sent.isWrite { receivers.append(sent.node) }
        if case .get = sent.request.operation, sent.request.shard.rawValue < 3, sent.node != leader {
          bench.answer(
            sent, sent.node == named ? .item(nil) : .refused(.notLeader(leader: named)), term: 8)
        }
      }
      bench.advance(.milliseconds(20))
    }
    #expect(receivers == (hasSuccessor ? [leader, leader.next] : [leader]))
  }

  @Test func aSlowNodeThatFallsSilentIsLeft() throws {
    var bench = Bench()
    bench.learnCatalog()
    try bench.meetLeader()
    var late = try bench.scout(of: 1)
    late.request.id -= 1
    bench.answer(late, .written(WriteAnswer(oldBytes: 0, newBytes: 9)))
    let repeats = (0..<4).map { _ in
      for _ in 0..<50 { bench.advance(.milliseconds(20)) }
      return bench.takeRequests().contains(where: \.isWrite)
    }
    #expect(repeats.first == false && repeats.last == true)
  }
}
