import Environment
import Messages
import Testing

@testable import Replicas

/// What time it is in a region by clocks of which one may be wrong.
@Suite struct ClusterClockTests {
  private static let dayMs: Int = 86_400_000
  private static let trueMs = 1_800_000_000_000

  /// A node among others, whose clocks are off by so many milliseconds.
  private struct Region {
    let clock: ClusterClock
    var now = Instant(nanoseconds: 7_000_000_000)
    var nodes: [NodeID]

    /// The node started some milliseconds ago.
    init(nodes: UInt32, age: UInt64 = 3_000, hasOtherRegions: Bool = false) {
      clock = ClusterClock(own: NodeID(1), hasOtherRegions: hasOtherRegions)
      self.nodes = (1...nodes).map { NodeID($0) }
      for milliseconds: UInt64 in stride(from: 7_000 - age, through: 7_000, by: 100) {
        clock.tick(nil, nodes: self.nodes, now: Instant(nanoseconds: milliseconds * 1_000_000))
      }
    }

    func shown(_ offMs: Int) -> WallTimeMs { WallTimeMs(trueMs + offMs) + now.nanoseconds / 1_000_000 }

    func tick(_ offMs: Int = 0) { clock.tick(shown(offMs), nodes: nodes, now: now) }

    @discardableResult func hear(_ teller: ClockReading.Teller, _ offMs: Int = 0, late: Span = .zero) -> Bool {
      let reading = ClockReading(
        teller: teller, wallTimeMs: shown(offMs), takenAfter: now.nanoseconds - late.nanoseconds)
      return clock.hear(reading, now: now)
    }

    /// How far the time that is agreed on is off, at least and at most.
    var offMs: [Int]? {
      clock.time(now).map { time in [time.earliestMs, time.latestMs].map { Int($0) - Int(shown(0)) } }
    }
  }

  @Test func theMedianOfThreeIsRightWhicheverIsWrong() {
    for wrong in 0..<3 {
      for errorMs in [Self.dayMs, -Self.dayMs] {
        let region = Region(nodes: 3)
        let off = (0..<3).map { $0 == wrong ? errorMs : $0 * 100 }
        region.tick(off[0])
        #expect(region.offMs == nil, "One clock is not enough.")
        region.hear(.node(NodeID(2)), off[1])
        region.hear(.node(NodeID(3)), off[2])
        #expect(region.offMs.map { (0...200).contains($0[0]) && $0[0] == $0[1] } == true)
      }
    }
  }

  /// The other node's clock was wrong since this node started. It is put right unheard, and then the own one goes wrong.
  @Test(arguments: [1, -1]) func aJumpDoesNotDecideBetweenTwoClocks(direction: Int) {
    let region = Region(nodes: 3)
    region.tick()
    region.hear(.node(NodeID(2)), direction * 5 * Self.dayMs)
    region.tick(direction * 4 * Self.dayMs)
    #expect(region.offMs == [0, direction * 5 * Self.dayMs].sorted())
    region.hear(.node(NodeID(2)))
    region.hear(.node(NodeID(3)))
    #expect(region.offMs == [0, 0])
  }

  /// The coordinator's clock was wrong when the node stood still. It is right by then, and the node's own is wrong.
  @Test func aNodeThatStandsStillSoonAfterItsStartHearsAllClocksAgain() {
    var region = Region(nodes: 1, age: 1_000)
    region.tick()
    region.hear(.coordinator("c1"), Self.dayMs + 3_600_000)
    region.hear(.coordinator("c2"))
    region.now = region.now + .seconds(3)
    region.tick(Self.dayMs)
    #expect(region.offMs == nil)
    region.hear(.coordinator("c1"))
    region.hear(.coordinator("c2"))
    #expect(region.offMs == [0, 0])
  }

  /// One was wrong when it was last heard, and another one is wrong by now.
  @Test func aMiddleClockThatNoneAgreesWithIsNotBelieved() {
    let region = Region(nodes: 3)
    region.tick(2 * Self.dayMs)
    region.hear(.node(NodeID(2)))
    region.hear(.node(NodeID(3)), Self.dayMs)
    #expect(region.offMs == [0, 2 * Self.dayMs])
  }

  /// With two clocks that never agreed nobody knows more than that it is between them.
  @Test func ofTwoClocksTheEarlierOneDeletesAndTheLaterOneIsAllowed() {
    let region = Region(nodes: 2)
    region.tick()
    region.hear(.node(NodeID(2)), Self.dayMs)
    #expect(region.offMs == [0, Self.dayMs])
    #expect(region.clock.ageTimeMs(region.now) == region.shown(0))
  }

  @Test func anotherRegionOnlyChoosesAmongClocksThatDisagree() {
    let region = Region(nodes: 1)
    func hearOtherRegion(_ earliest: Int, _ latest: Int) {
      let time = AgreedTime(earliestMs: region.shown(earliest), latestMs: region.shown(latest))
      region.clock.hearOtherRegion(time, now: region.now)
    }
    region.tick(Self.dayMs)
    region.hear(.coordinator("c1"))
    hearOtherRegion(0, Self.dayMs)
    hearOtherRegion(3_600_000, 3_600_000)
    #expect(region.offMs == [0, Self.dayMs])
    hearOtherRegion(900, 900)
    #expect(region.offMs == [0, 0])
    hearOtherRegion(Self.dayMs, Self.dayMs)
    #expect(region.offMs == [0, 0])
  }

  @Test func changesWaitForOtherRegionsOnlyOnce() {
    var region = Region(nodes: 1, hasOtherRegions: true)
    for waits in [true, true, false, false] {
      region.tick(Self.dayMs)
      region.hear(.coordinator("c1"))
      #expect(region.clock.entryTimeMs(issuedAtMs: region.shown(0), now: region.now) == (waits ? nil : region.shown(0)))
      // The node stands still, and forgets the clocks that it heard.
      region.now = region.now + .seconds(2)
    }
  }

  @Test func ofTwoClocksThatAgreedTheOneThatJumpsIsWrong() {
    for jumps in [true, false] {
      var region = Region(nodes: 1)
      region.tick()
      region.hear(.coordinator("c1"))
      region.now = region.now + .seconds(100)
      region.tick(jumps ? Self.dayMs : 0)
      region.hear(.coordinator("c1"), jumps ? 0 : -Self.dayMs)
      #expect(region.offMs == [0, 0])
      // Where both say so for a minute, it was the time before that was wrong.
      for expected in [0, 3_600_000] {
        region.tick(3_600_000)
        region.hear(.coordinator("c1"), 3_600_000)
        #expect(region.offMs == [expected, expected])
        region.now = region.now + .seconds(61)
      }
    }
  }

  /// A clock is put right, and before others have heard of it the next one goes wrong.
  @Test func twoClocksThatAreWrongOneAfterTheOtherDoNoHarm() {
    var region = Region(nodes: 3)
    func hear(_ second: Int, _ third: Int) {
      region.tick()
      region.hear(.node(NodeID(2)), second)
      region.hear(.node(NodeID(3)), third)
    }
    hear(0, 0)
    hear(Self.dayMs, 0)
    hear(Self.dayMs, Self.dayMs)
    #expect(region.offMs == [0, 0])
    // The second node is away since, for however long.
    region.now = region.now + .seconds(300)
    for _ in 0..<100 {
      region.now = region.now + .seconds(1)
      region.tick()
      region.hear(.node(NodeID(3)), Self.dayMs)
      #expect(region.offMs == [0, 0])
    }
  }

  @Test func coordinatorsCountWhereNodesAreFew() {
    let region = Region(nodes: 3)
    region.tick()
    for name in ["c1", "c2", "c3"] { region.hear(.coordinator(name), Self.dayMs) }
    #expect(region.offMs == nil)
    region.hear(.node(NodeID(2)))
    #expect(region.offMs == [0, 0])
  }

  /// A process that stood still finds readings in its sockets that were true then.
  @Test(arguments: [1, -1]) func aReplacedNodeHandsItsTimeToItsSuccessor(direction: Int) {
    var region: Region = Region(nodes: 2, age: 0)
    region.tick()
    region.hear(.node(NodeID(2)))
    region.hear(.coordinator("c1"), direction * Self.dayMs)
    region.nodes = [NodeID(1)]
    for _ in 0..<1_000 {
      region.now = region.now + .milliseconds(100)
      region.tick()
      region.hear(.coordinator("c1"), direction * Self.dayMs)
      #expect(region.offMs == [0, 0])
    }
  }

  @Test func aReadingThatWasLongUnderWayIsNotTaken() {
    let region = Region(nodes: 2)
    region.tick()
    #expect(!region.hear(.node(NodeID(2)), late: .seconds(1)))
    #expect(region.offMs == nil)
    #expect(region.hear(.node(NodeID(2)), late: .milliseconds(100)))
  }

  @Test func aChangeGetsTheTimeOfTheRegion() throws {
    let region = Region(nodes: 3)
    for node in [2, 3] { region.hear(.node(NodeID(UInt32(node)))) }
    region.tick()
    func entryMs(_ issuedOffMs: Int) -> Int? {
      let timeMs = region.clock.entryTimeMs(issuedAtMs: region.shown(issuedOffMs), now: region.now)
      return timeMs.map { Int($0) - Int(region.shown(0)) }
    }
    #expect(entryMs(26 * 3_600_000) == 0)
    #expect(entryMs(-26 * 3_600_000) == 0)
    #expect(entryMs(40) == 40)
  }

  /// A leader that has just started, and a coordinator: one of them is wrong.
  @Test func aChangeWaitsWhileNothingTellsWhichClockIsWrong() {
    var region = Region(nodes: 3)
    region.tick()
    #expect(region.clock.entryTimeMs(issuedAtMs: region.shown(100), now: region.now) == region.shown(100))
    #expect(region.clock.entryTimeMs(issuedAtMs: region.shown(Self.dayMs), now: region.now) == nil)
    for _ in 0..<60 {
      region.now = region.now + .milliseconds(100)
      region.tick()
    }
    #expect(region.clock.entryTimeMs(issuedAtMs: region.shown(Self.dayMs), now: region.now) == region.shown(Self.dayMs))
  }

  /// No figure that a process tells can stop another one.
  @Test func anyNumberIsNoMoreThanAWrongClock() {
    for ms in [UInt64.max, 0] {
      let region = Region(nodes: 3)
      region.tick()
      region.hear(.node(NodeID(2)))
      let reading = ClockReading(teller: .node(NodeID(3)), wallTimeMs: ms, takenAfter: region.now.nanoseconds)
      #expect(region.clock.hear(reading, now: region.now))
      #expect(region.offMs == [0, 0])
    }
  }
}
