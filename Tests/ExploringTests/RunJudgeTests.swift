import Testing

@testable import Exploring

struct RunJudgeTests {
  @Test(arguments: [(10.0, "maybe half-done"), (100.0, "half-done")])
  func aLeaseExcusesARestartOnlyUntilItExpires(pause: Double, verdict: String) {
    let lock: RunScript.Attributes = ["until": RunScript.start + 60]
    let baseline = RunScript.baseline {
      $0.write("lock", lock)
      $0.write("order", ["state": "paid"])
      $0.write("lock", nil)
    }
    var script = RunScript("killed@PutItem.1")
    script.write("lock", lock)
    script.exit(137)
    script.seconds += pause
    for _ in 0..<2 { script.get("lock") }
    script.exit(0)
    #expect(script.verdicts(baseline) == [verdict])
  }

  @Test(arguments: [("attribute_not_exists(id)", "half-done"), ("since < :old", "maybe half-done")])
  func aTimeThatNobodyLooksAtIsNoLease(condition: String, verdict: String) {
    let lock: RunScript.Attributes = ["since": RunScript.start - 1]
    let baseline = RunScript.baseline {
      $0.write("lock", lock)
      $0.write("order", ["state": "paid"])
      $0.write("lock", nil)
    }
    var script = RunScript("killed@PutItem.1")
    script.write("lock", lock)
    script.exit(137)
    script.write("lock", lock)
    (script.record.attempts[1].condition, script.record.attempts[1].error) = (condition, Attempt.failedCondition)
    script.exit(0)
    #expect(script.verdicts(baseline) == [verdict])
  }

  @Test(arguments: [(680, "half-done"), (500, "maybe half-done")])
  func aRefundWithoutAPaymentIsNoRecordOfTheFailure(credit: Int, verdict: String) {
    let items: [String: RunScript.Attributes] = ["account": ["credit": 500]]
    let baseline = RunScript.baseline(items: items) {
      $0.write("account", ["credit": 320])
      $0.write("rental", ["state": "paid"])
    }
    var script = RunScript("throttled@PutItem.1", items: items)
    script.write("account", ["credit": 320])
    script.write("account", ["credit": credit])
    script.write("rental", ["state": "cancelled", "updated": RunScript.start])
    script.exit(1)
    script.get("rental")
    script.exit(0)
    #expect(script.verdicts(baseline) == [verdict])
  }

  @Test func twoCopiesMayDeleteOneItem() {
    let items: [String: RunScript.Attributes] = ["session": ["user": "ann"]]
    let work: (inout RunScript) -> Void = {
      $0.get("session")
      $0.write("session", nil, as: "BatchWriteItem")
    }
    var script = RunScript("interleaved@BatchWriteItem.2", items: items)
    script.get("session")
    script.exit(0)
    work(&script)
    script.write("session", nil, as: "BatchWriteItem")
    script.record.attempts[3].process = 0
    script.exit(0)
    #expect(script.verdicts(RunScript.baseline(items: items, work)).isEmpty)
  }
}
