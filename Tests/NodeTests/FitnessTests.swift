import Environment
import Replicas
import Testing

@testable import Node

@Suite struct FitnessTests {
  private final class Judged {
    private var fitness = Fitness()
    private var now = Instant.zero

    var standing: Fitness.Standing { fitness.standing }

    @discardableResult
    func run(ms: UInt64, _ own: Fitness.Figures, beside others: Fitness.Figures...) -> Impairment? {
      for _ in 0..<ms / 100 {
        now = now + .milliseconds(100)
        fitness.judge(own, beside: others, now: now)
      }
      return fitness.impairment
    }
  }

  private func figures(syncMs: UInt64? = 2, losses: UInt64 = 0, roundTripMs: UInt64 = 1) -> Fitness.Figures {
    Fitness.Figures(syncTime: syncMs.map(Span.milliseconds), losses: losses, roundTrip: .milliseconds(roundTripMs))
  }

  private func at(ms: UInt64) -> Instant { .zero + .milliseconds(ms) }

  @Test func onlyANodeThatIsMuchWorseIsImpaired() {
    let cases: [(Fitness.Figures, Impairment)] = [
      (figures(syncMs: 200), .slowDisk), (figures(losses: 30), .lossyLinks), (figures(roundTripMs: 100), .slowLinks),
    ]
    for (bad, impairment) in cases {
      #expect(Judged().run(ms: 1_000, bad, beside: figures(), figures()) == impairment)
      #expect(Judged().run(ms: 400, bad, beside: figures(), figures()) == nil)
      #expect(Judged().run(ms: 9_000, bad, beside: bad, bad) == nil)
      #expect(Judged().run(ms: 9_000, bad, beside: bad, bad, bad, figures()) == nil)
      #expect(Judged().run(ms: 9_000, bad) == nil)
    }
    #expect(Judged().run(ms: 9_000, figures(syncMs: 20, losses: 4, roundTripMs: 20), beside: figures()) == nil)
    #expect(Judged().run(ms: 9_000, figures(syncMs: 600), beside: figures(syncMs: 300)) == nil)
  }

  @Test(arguments: [(1_000, Impairment.slowLinks), (1 << 20, nil)])
  func aNodeThatFillsItsOwnLinksIsNotImpaired(sentBytes: Int, verdict: Impairment?) {
    var fitness = Fitness()
    for step: UInt64 in 1...16 {
      let sent = step % 4 == 1 ? sentBytes : 0
      fitness.judge(figures(roundTripMs: 80), beside: [figures(), figures()], sentBytes: sent, now: at(ms: 125 * step))
    }
    #expect(fitness.impairment == verdict)
  }

  @Test func eachRelapseDoublesTheRecovery() {
    let node = Judged()
    for seconds: UInt64 in [10, 20, 40] {
      node.run(ms: 1_000, figures(losses: 30), beside: figures())
      node.run(ms: seconds * 1_000 - 200, figures(), beside: figures())
      #expect(node.standing == .recovering)
      node.run(ms: 400, figures(), beside: figures())
      #expect(node.standing == .fit)
    }
  }

  @Test func aLossyNodeStaysImpairedUntilItIsLikeTheOthers() {
    let node = Judged()
    #expect(node.run(ms: 1_000, figures(losses: 7), beside: figures()) == .lossyLinks)
    #expect(node.run(ms: 20_000, figures(losses: 3), beside: figures()) == .lossyLinks)
    #expect(node.run(ms: 100, figures(losses: 3), beside: figures(losses: 2)) == nil)
    #expect(node.run(ms: 1_000, figures(losses: 3), beside: figures()) == nil)
  }

  @Test func onlyAQuickSyncClearsASlowDisk() {
    let node = Judged()
    node.run(ms: 1_000, figures(syncMs: 200), beside: figures())
    #expect(node.run(ms: 60_000, figures(syncMs: nil), beside: figures(syncMs: nil)) == nil)
    #expect(node.standing == .recovering)
    node.run(ms: 100, figures(), beside: figures())
    node.run(ms: 10_000, figures(syncMs: nil), beside: figures(syncMs: nil))
    #expect(node.standing == .fit)
  }

  @Test func oneSlowSyncRaisesOnlyTheHighEstimate() {
    var gauge = SyncGauge()
    gauge.began(now: at(ms: 0))
    #expect(gauge.atBest(now: at(ms: 900)) == .milliseconds(900))
    for ms: UInt64 in [1_000, 1_002] {
      gauge.ended(now: at(ms: ms))
      gauge.began(now: at(ms: ms))
    }
    gauge.ended(now: at(ms: 1_004))
    #expect(gauge.atBest(now: at(ms: 2_000)) == .milliseconds(2))
    #expect(gauge.atWorst(now: at(ms: 2_000)) == .seconds(1))
    #expect(gauge.atWorst(now: at(ms: 4_000)) == nil)
  }

  @Test func pulsesThatTCPHoldsUpTogetherCountAsOneLoss() {
    var near = LinkGauge()
    var far = LinkGauge()
    for (turn, cameMs) in zip(UInt64(0)..., [UInt64(1), 126, 650, 650, 650, 650, 751, 1_080]) {
      far.received(near.pulse(FitnessReport(), now: at(ms: 125 * turn)), now: at(ms: cameMs))
    }
    #expect(far.losses == 2)
  }

  @Test func bothEndsMeasureALinkWithClocksOfTheirOwn() throws {
    var near = LinkGauge()
    var far = LinkGauge()
    let report = FitnessReport(wantsPulses: true, standing: .recovering, figures: figures())
    for turn in UInt64(0)..<60 {
      let ms = 125 * turn
      let frame = near.pulse(report, now: at(ms: ms)).encode()
      #expect(Pulse.isOne(frame) && !Beat.isOne(frame))
      let isLost = turn == 5 || turn == 9 || (20..<30).contains(turn)
      if !isLost { far.received(try Pulse(frame), now: at(ms: 70_000 + ms + 10)) }
      near.received(try Pulse(far.pulse(report, now: at(ms: 70_000 + ms + 50)).encode()), now: at(ms: ms + 80))
    }
    for end in [near, far] { #expect(end.losses == 3 && end.shortestRoundTrip == .milliseconds(40)) }
    #expect(near.report(now: at(ms: 7_500)) == report)
    #expect(near.report(now: at(ms: 8_000))?.figures == figures(syncMs: nil))
    #expect(near.report(now: at(ms: 10_000)) == nil)
  }
}
