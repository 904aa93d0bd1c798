import Testing

@testable import Exploring

struct AnswerJudgeTests {
  /// The command needs a second call for the rest of a batch.
  private func verdicts(_ usual: [String?], _ found: String, status: Int32 = 0, ignoring: Set<String> = []) -> [String]
  {
    let baseline = RunScript.baseline(answers: usual, ignoring: ignoring) { script in
      script.get("books")
      script.amend { $0.itemMarks = [Substring("emma").hashValue] }
    }
    var script = RunScript("partial-batch@GetItem.1")
    for _ in 0..<2 { script.get("books") }
    script.exit(status, answer: found)
    return script.verdicts(baseline)
  }

  @Test(arguments: [
    ("total 60", "total 90"), ("60", "retrying\n90"), ("count=3", "count=4"), ("emma\nkim", "kim"),
    ("emma\nkim", "emma\nkim\nemma"), ("[emma, kim]", "[emma, kim, emma]"), ("5", "-5"),
    (#"{"total":60,"calls":1}"#, #"{"total":90,"calls":2}"#),
  ])
  func anotherResultIsAFinding(usual: String, found: String) {
    #expect(verdicts([usual, usual], found) == ["wrong-answer"])
  }

  @Test(arguments: [
    ("total 60", "2 keys left, retrying\ntotal 60"), ("emma\nkim", "kim\nemma"), ("[emma, kim]", "[kim, emma]"),
    ("60 after 1 attempt", "60 after 2 attempts"), ("60, retries=0", "60, retries=1"), ("60 in 0.0s", "60 in 0.4s"),
    ("got 3 items\n60", "got 1 items\ngot 2 items\n60"), ("reading\n60", "reading\nreading\n60"),
  ])
  func logsOrderAndTimingsAreNoFlaw(usual: String, found: String) {
    #expect(verdicts([usual, usual], found).isEmpty)
  }

  @Test(arguments: [
    ("total 60", "total 30", "skipped-records"), ("emma\nkim", "kim", "skipped-records"),
    ("total 60", "total 90", "maybe skipped-records"), ("emma\nkim", "kim\nemma", ""),
    ("total 60 from 1 shard", "total 60 from 2 shards", ""), ("got 3 records", "got 2 records\ngot 1 records", ""),
  ])
  func aConsumerThatOnlyPrintsMustNotDropRecords(usual: String, found: String, verdict: String) {
    let baseline = RunScript.baseline(answers: [usual, usual]) { $0.get("books") }
    var script = RunScript("new-shard@GetItem.1")
    for _ in 0..<2 { script.get("books") }
    script.exit(0, answer: found)
    #expect(script.verdicts(baseline).joined() == verdict)
  }

  @Test func aWordThatVariesHidesNoOther() {
    let usual: [String?] = ["08:00:01 total 60 in 12 ms", "08:00:03 total 60 in 60 ms"]
    #expect(verdicts(usual, "08:01:00 total 60 in 95 ms").isEmpty)
    #expect(verdicts(usual, "08:01:00 total 90 in 95 ms") == ["wrong-answer"])
  }

  @Test(arguments: [
    ("partial-batch", "share 0.4", "maybe wrong-answer"), ("partial-batch", "share 7.5", "wrong-answer"),
    ("stale-read", "share 7.5", "maybe wrong-answer"),
  ])
  func aSmallFractionOrAnOldAnswerIsASuspicion(failure: String, answer: String, verdict: String) {
    var script = RunScript("\(failure)@GetItem.1")
    script.get("votes")
    script.exit(0, answer: answer)
    #expect(script.verdicts(RunScript.baseline(answers: ["share 0.1", "share 0.1"]) { $0.get("votes") }) == [verdict])
  }

  @Test func valuesThatChangePlacesAreASuspicion() {
    #expect(verdicts(["ann 10\nbob 20", "bob 20\nann 10"], "ann 20\nbob 10") == ["maybe wrong-answer"])
  }

  @Test func anIgnoredNameHidesItsLineOrItsMember() {
    #expect(verdicts(["units=40", "units=40"], "units=70", ignoring: ["units"]).isEmpty)
    #expect(verdicts(["40", "40"], "70", ignoring: ["@answer"]).isEmpty)
    let usual = #"{"units":40,"total":60}"#
    #expect(verdicts([usual, usual], #"{"units":70,"total":60}"#, ignoring: ["units"]).isEmpty)
    #expect(verdicts([usual, usual], #"{"units":70,"total":90}"#, ignoring: ["units"]) == ["wrong-answer"])
  }

  @Test func anErrorCountsOnlyIfAllCallsSucceeded() {
    #expect(verdicts(["60", "60"], "", status: 1) == ["crashed"])
    var script = RunScript("stale-read@GetItem.1")
    script.get("order")
    script.refuse("order")
    script.exit(1)
    #expect(script.verdicts(RunScript.baseline { $0.get("order") }).isEmpty)
  }

  @Test(arguments: [
    ("sorry", true), ("sold out", true), ("ausverkauft", true), ("not booked", true), ("booked", false),
    ("refused, as we were first\nbooked", false),
  ])
  func theWordingOfARefusalDoesNotMatter(answer: String, isWrong: Bool) {
    let baseline = RunScript.baseline(answers: ["booked", "booked"]) { $0.write("seat", ["guest": "ann"]) }
    var script = RunScript("lost-answer@PutItem.1")
    script.write("seat", ["guest": "ann"])
    script.refuse("seat")
    script.exit(0, answer: answer)
    #expect(script.verdicts(baseline) == (isWrong ? ["failed-on-own-write"] : []))
  }

  @Test(arguments: [("order", "maybe failed-on-own-write"), ("lock", "failed-on-own-write")])
  func aCommandThatGoesOnWithItsWorkIsOnlySuspected(next: String, verdict: String) {
    func work(_ script: inout RunScript) {
      script.write("lock", ["state": "taken"])
      script.write("customer", ["name": "ann"])
      if !script.record.failures.steps.isEmpty { script.refuse("customer") }
      script.write(next, ["state": "open"], as: "UpdateItem")
    }
    var script = RunScript("lost-answer@PutItem.2")
    work(&script)
    script.exit(0, answer: "already stored")
    #expect(script.verdicts(RunScript.baseline(answers: ["stored", "stored"], work)) == [verdict])
  }
}
