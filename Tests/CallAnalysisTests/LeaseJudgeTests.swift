import Testing

@testable import CallAnalysis

struct LeaseRecognitionTests {
  private var script = LeaseScript()

  @Test mutating func aLeaseWithAnExpiryNeedsAWaiter() {
    script.call(1, script.lease(1))
    #expect(script.history.tables.isEmpty)
    script.compete()
    #expect(script.history.tables == ["Locks"] && script.history.holders == [1])
  }

  @Test(arguments: [
    LeaseScript.Request.delete(), .update("REMOVE holder"), .update("SET released = <yes>"), .put(["other": 1]),
  ])
  mutating func aLockIsTakenAndReleased(release: LeaseScript.Request) {
    for instance in 1...2 {
      script.call(instance, .put(["holder": "host-\(instance)"], if: "attribute_not_exists(holder)"))
      script.call(instance, release)
    }
    #expect(script.history.holdings.map(\.instance) == [1, 2] && script.history.holders.isEmpty)
  }

  @Test mutating func aLeaseIsKeptByAChangingVersion() {
    script.call(1, .put(["holder": "host-1", "version": "v-0"], if: "attribute_not_exists(pk)"))
    for _ in 1...2 { script.call(2, .read()) }
    #expect(script.history.tables.isEmpty)
    script.call(1, .update("SET version = <v-1>", if: "version = <v-0>"))
    #expect(script.history.holders == [1])
  }

  @Test mutating func optimisticLockingIsNoLease() {
    for version in 0..<12 {
      let (winner, loser) = version % 6 < 3 ? (1, 2) : (2, 1)
      for instance in [winner, loser] { script.call(instance, .read()) }
      for instance in [winner, loser] {
        let write = LeaseScript.Request.put(
          ["by": "host-\(instance)", "version": version + 1], if: "version = <\(version)>")
        script.call(instance, write, instance == winner ? .done : .refused)
      }
    }
    #expect(script.history.tables.isEmpty)
  }

  @Test mutating func dataThatIsOnlyWrittenUnderALeaseIsNoLease() {
    script.compete()
    for instance in 1...2 {
      if instance == 2 { script.takeOver() }
      for state in ["OPEN", "CLOSED"] {
        script.call(instance, .put(["state": state], in: "Orders", if: "fence <= <\(instance)>"))
      }
    }
    #expect(script.history.tables == ["Locks"])
  }

  @Test mutating func aNamedTableNeedsNoProof() {
    script.call(1, script.lease(1, isConditional: false))
    #expect(LeaseHistory(script.log, table: "Locks").holders == [1])
    #expect(LeaseHistory(script.log, table: "Orders").tables.isEmpty)
  }

  @Test mutating func aRestartHoldsNothing() {
    script.compete()
    script.log.endRun(of: 1, at: script.now)
    #expect(script.history.holders.isEmpty)
  }
}

struct LeaseJudgeTests {
  private static let unfenced = LeaseScript.Request.put(["n": 1], in: "Orders")
  private var script = LeaseScript()

  init() { script.compete() }

  private static func write(if condition: String) -> LeaseScript.Request {
    .put(["n": 1, "fence": 1], in: "Orders", if: condition)
  }

  @Test mutating func allUnfencedWritesOfAFormerHolderAreOneFinding() {
    script.call(1, Self.unfenced)
    script.takeOver()
    for instance in [1, 2, 1] { script.call(instance, Self.unfenced) }
    #expect(script.all.map(\.kind) == [.formerHolderWrote] && script.all.map(\.count) == [2])
    #expect(LeaseJudge(script.history).writes.map(\.result) == [.done, .stale, .done, .stale])
  }

  @Test mutating func aFenceMayPassUntilTheNewHolderHasWritten() {
    script.takeOver()
    script.call(1, Self.write(if: "fence <= <1>"))
    script.call(2, Self.write(if: "fence <= <2>"))
    script.call(1, Self.write(if: "fence <= <1>"), .refused)
    #expect(script.all.isEmpty)
  }

  @Test(arguments: [("n >= <0>", true), ("attribute_exists(pk)", true), ("n = <1>", false)])
  mutating func aConditionThatPassesAfterTheNewHolderIsNoFence(condition: String, isProven: Bool) {
    script.takeOver()
    for instance in [2, 1] { script.call(instance, Self.write(if: condition)) }
    #expect((isProven ? script.kinds : script.doubts) == [.formerHolderWrote] && script.all.count == 1)
  }

  @Test mutating func writesThatNeedNoLeaseAreNotJudged() {
    for instance in 1...2 { script.call(instance, Self.unfenced) }
    script.takeOver()
    for instance in [2, 1] { script.call(instance, Self.unfenced) }
    #expect(script.all.isEmpty && !script.history.hasProtectedWrites)
  }

  @Test mutating func creatingTheItemWithoutTheLeaseHidesNothing() {
    script.call(2, .put(["n": 0], in: "Orders", if: "attribute_not_exists(pk)"))
    script.takeOver()
    for instance in [2, 1] { script.call(instance, Self.unfenced) }
    #expect(script.kinds == [.formerHolderWrote])
  }

  @Test mutating func aTakeWithoutAnAnswerMayHaveSucceeded() {
    script.takeOver()
    script.call(2, Self.unfenced)
    script.now += 11
    script.call(1, script.lease(1), .lost)
    script.call(1, Self.unfenced)
    #expect(script.all.isEmpty)
  }

  @Test mutating func eachResourceHasItsOwnLease() {
    script.call(1, script.lease(1, key: "b"))
    script.call(3, script.lease(3, key: "c"))
    script.call(3, .put(["n": 1], in: "Orders", key: "c"))
    script.takeOver()
    script.call(1, .put(["n": 1], in: "Orders", key: "b"))
    script.call(2, Self.unfenced)
    #expect(script.all.isEmpty)
    script.call(1, Self.unfenced)
    #expect(script.kinds == [.formerHolderWrote])
  }

  @Test mutating func aClockThatIsAheadMakesTwoHolders() {
    script.clockOffsets[2] = 60
    script.call(2, script.lease(2))
    script.call(2, Self.unfenced)
    #expect(script.kinds.isEmpty && script.doubts == [.twoHolders])
    script.call(1, Self.unfenced)
    #expect(script.all.map(\.kind) == [.twoHolders] && script.kinds == [.twoHolders])
  }

  @Test mutating func aRenewalWithoutAConditionMakesTwoHolders() {
    script.takeOver()
    script.call(1, script.lease(1, isConditional: false))
    for instance in [1, 2] { script.call(instance, Self.unfenced) }
    #expect(script.all.map(\.kind) == [.twoHolders] && script.all[0].table == "Locks")
  }

  @Test mutating func aReleaseWithoutAConditionIsTheCauseOfWhatFollows() {
    script.takeOver()
    script.call(1, .delete())
    script.call(3, script.lease(3))
    for instance in [3, 2] { script.call(instance, Self.unfenced) }
    #expect(script.all.map(\.kind) == [.formerHolderWrote] && script.all[0].operation == "DeleteItem")
  }

  @Test(arguments: [1, 5]) mutating func aFormerHolderMakesNoProgress(earlierWrites: Int) {
    for _ in 1...earlierWrites { script.call(1, Self.unfenced) }
    script.takeOver()
    let end = script.now - 0.001
    script.call(1, Self.unfenced)
    #expect(!script.history.hasProgress(sentAfter: end))
    script.call(2, Self.unfenced)
    #expect(script.history.hasProgress(sentAfter: end))
  }

  @Test mutating func aWriteOnItsWayShowsNoRecovery() {
    script.now = 5
    script.call(1, Self.unfenced, from: 3)
    #expect(script.history.hasProgress(sentAfter: 2) && !script.history.hasProgress(sentAfter: 4))
  }

  @Test mutating func renewalsAreNoProgressBesideRefusedWork() {
    script.call(1, Self.write(if: "attribute_not_exists(busy)"))
    script.takeOver()
    for _ in 1...5 {
      script.call(2, script.lease(2))
      script.call(2, Self.write(if: "attribute_not_exists(busy)"), .refused)
    }
    #expect(!script.history.hasProgress(sentAfter: 1))
  }

  @Test mutating func aWaiterMakesProgressOnlyWhileTheLeaseIsFree() {
    script.now = 2
    script.call(2, Self.unfenced)
    #expect(!script.history.hasProgress(sentAfter: 1))
    script.call(1, .delete())
    script.now = 4
    script.call(2, Self.unfenced)
    #expect(script.history.hasProgress(sentAfter: 3))
  }

  @Test mutating func renewalsAreNoProgressBesideSteadyWork() throws {
    func stall() -> ApplicationFinding? { LeaseJudge(script.history).stall(longerThan: 8, until: script.now) }
    for round in 1...2 {
      for _ in 1...4 {
        script.now += 5
        script.call(1, script.lease(1))
      }
      #expect((stall() != nil) == (round == 2))
      if round == 1 { for _ in 1...5 { script.call(1, Self.unfenced) } }
    }
    #expect(try #require(stall()).detail.hasSuffix("still belonged to instance 1"))
  }
}
