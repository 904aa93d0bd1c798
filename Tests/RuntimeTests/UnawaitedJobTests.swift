import Environment
import Testing

@testable import Runtime

/// Each end of a job reaches the loop once: it is kept for the next turn, or its thread wakes the loop.
@Suite struct UnawaitedJobTests {
  private let unawaited = UnawaitedJob()
  private let end = Instant(nanoseconds: 5)

  @Test func anEndIsKeptWithItsTimeForOneTurn() throws {
    unawaited.allow(1)
    #expect(unawaited.keepsEnd(of: 1, at: end))
    #expect(try #require(unawaited.takeBack()) == (1, end))
    #expect(unawaited.takeBack() == nil)
  }

  @Test func otherJobsWakeTheLoop() {
    #expect(!unawaited.keepsEnd(of: 1, at: end))
    unawaited.allow(1)
    #expect(!unawaited.keepsEnd(of: 2, at: end))
    #expect(unawaited.takeBack() == nil)
  }

  @Test func aJobThatWasTakenBackWakesIt() {
    unawaited.allow(1)
    #expect(unawaited.takeBack() == nil)
    #expect(!unawaited.keepsEnd(of: 1, at: end))
  }
}
