import Environment
import Messages
import Testing

@testable import Node

/// A node without data takes nothing for granted: its cluster is new only if every other member was without a term.
@Suite struct MemberDiscoveryTests {
  private let now = Instant(nanoseconds: 1_000_000_000)
  private let second = NodeID(2)
  private let third = NodeID(3)
  private var discovery = MemberDiscovery(peers: [NodeID(2), NodeID(3)])

  private mutating func answer(_ node: NodeID, hasTerm: Bool, seen: UInt64 = 0, after span: Span = .zero) {
    discovery.answered(by: node, hasTerm: hasTerm, seenIncarnation: seen, now: now + span)
  }

  @Test mutating func theClusterIsNewOnceEverybodyAnsweredAndNobodyHasATerm() {
    answer(second, hasTerm: false)
    #expect(discovery.verdict(now) == .wait)
    #expect(discovery.verdict(now + .seconds(3_600)) == .wait, "No time makes up for an answer.")
    #expect(discovery.silent == [third])
    answer(third, hasTerm: false)
    #expect(discovery.verdict(now) == .form)
  }

  @Test func theOnlyMemberNeedsNobody() { #expect(MemberDiscovery(peers: []).verdict(now) == .form) }

  @Test mutating func oneTermIsAPast() {
    answer(second, hasTerm: false)
    answer(third, hasTerm: true)
    #expect(discovery.verdict(now) == .rejoin)
  }

  /// A member that is down need not be awaited: a term anywhere is proof enough.
  @Test mutating func aPastIsKnownWithoutThoseThatAreDown() {
    answer(second, hasTerm: true)
    #expect(discovery.verdict(now) == .wait, "The others may have seen a higher incarnation.")
    #expect(discovery.verdict(now + MemberDiscovery.patience) == .rejoin)
  }

  @Test mutating func theHighestIncarnationSeenCounts() {
    answer(second, hasTerm: true, seen: 4)
    answer(third, hasTerm: true, seen: 7)
    #expect(discovery.seenIncarnation == 7)
  }

  /// The first members of a new cluster form one after the other; the last must not take the others' first term for a past.
  @Test mutating func whoAskedItselfWasBlank() {
    discovery.asked(by: second)
    answer(third, hasTerm: false)
    #expect(discovery.verdict(now) == .wait, "That it asked is no answer: it may not know yet that this node is blank.")
    answer(second, hasTerm: true)
    #expect(discovery.verdict(now) == .form)
  }

  /// A founder that died before it formed joins anew, and then misses the founders that are still forming.
  @Test(arguments: [true, false])
  mutating func aMemberThatGotItsDataMeanwhileDoesNotStopTheFounding(hasData: Bool) {
    discovery.asked(by: second)
    answer(third, hasTerm: false)
    discovery.objected(by: second, hasData: hasData, now: now)
    #expect(discovery.verdict(now) == (hasData ? .form : .wait))
  }

  /// The objector may die. The member that agreed at first must then get the chance to object.
  @Test mutating func aMemberThatAgreedIsAskedAgainWhileTheNodeWaits() {
    answer(second, hasTerm: true)
    discovery.objected(by: third, hasData: true, now: now)
    #expect(discovery.verdict(now + MemberDiscovery.patience) == .wait)
    #expect(discovery.due(now + MemberDiscovery.askInterval) == [second, third])
  }

  @Test mutating func aMemberThatAbstainsNeitherAdmitsNorBlocks() {
    discovery.abstained(second, now: now)
    answer(third, hasTerm: false)
    #expect(discovery.verdict(now + .seconds(60)) == .wait)
    #expect(discovery.isHeldBack(now + .seconds(60)))
    answer(third, hasTerm: true, after: .seconds(60))
    #expect(discovery.verdict(now + .seconds(60) + MemberDiscovery.patience) == .rejoin)
  }

  @Test(arguments: [true, false])
  mutating func anAgreementEndsWhenItsMemberAbstainsOrDies(dies: Bool) {
    answer(second, hasTerm: true)
    discovery.objected(by: third, hasData: true, now: now)
    if !dies { discovery.abstained(second, now: now) }
    for step in 0..<50 { #expect(discovery.verdict(now + .milliseconds(100 * UInt64(step))) == .wait) }
  }

  @Test mutating func thoseThatAreSilentAreAskedAgainAndAtOnceWhenTheirLinkIsUp() {
    #expect(discovery.due(now) == [second, third])
    #expect(discovery.due(now) == [])
    discovery.linkUp(third)
    #expect(discovery.due(now) == [third])
    answer(second, hasTerm: false)
    #expect(discovery.due(now + MemberDiscovery.askInterval) == [third])
  }
}
