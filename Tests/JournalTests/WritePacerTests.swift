import Environment
import Synchronization
import Testing

@testable import System

@Suite struct WritePacerTests {
  private let pacer = WritePacer()
  private let start = Instant(nanoseconds: 1_000_000_000)
  /// A piece takes 10 ms.
  private let rate = 100 * WritePacer.pieceBytes

  @Test func aThreadThatObeysWritesAtTheRate() {
    pacer.limit(toBytesPerSecond: rate)
    var now = pacer.pauseEnd(afterWriting: WritePacer.pieceBytes, now: start) ?? .zero
    #expect(now == start)
    var pauses = 0
    for _ in 0..<rate / 8_192 {
      guard let end = pacer.pauseEnd(afterWriting: 8_192, now: now + .milliseconds(3)) else { continue }
      (now, pauses) = (end, pauses + 1)
    }
    #expect(pauses == 100 && now == start + .seconds(1))
  }

  @Test func aRestAllowsNoBurst() {
    pacer.limit(toBytesPerSecond: rate)
    _ = pacer.pauseEnd(afterWriting: WritePacer.pieceBytes, now: start)
    let later = start + .seconds(60)
    #expect(pacer.pauseEnd(afterWriting: WritePacer.pieceBytes, now: later) == later)
    #expect(pacer.pauseEnd(afterWriting: WritePacer.pieceBytes, now: later) == later + .milliseconds(10))
  }

  @Test func aLiftedLimitIsNoticedSoon() {
    pacer.limit(toBytesPerSecond: rate)
    _ = pacer.pauseEnd(afterWriting: WritePacer.pieceBytes, now: start)
    #expect(pacer.pauseEnd(afterWriting: 1 << 30, now: start) == start + WritePacer.pauseMax)
    pacer.limit(toBytesPerSecond: nil)
    #expect(pacer.pauseEnd(afterWriting: 1 << 30, now: start) == nil)
  }

  @Test func onlyPreparationAndStorageArePaced() {
    let lanes: [Job.Lane] = [.journal, .preparation, .storage, .background, .archive]
    let paced = Mutex<Set<Job.Lane>>([])
    let threads = WorkerThreads { job, _ in
      if WritePacer.ofThisThread != nil { paced.withLock { _ = $0.insert(lanes[Int(job)]) } }
    }
    for (number, lane) in lanes.enumerated() { threads.run(Job(id: UInt64(number), lane: lane) {}) }
    threads.shutdown()
    #expect(paced.withLock { $0 } == [.preparation, .storage])
  }
}
