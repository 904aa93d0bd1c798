import Items
import Messages
import Testing

@testable import CallAnalysis

struct UsageFindingTests {
  private static let cut: CallScript.Reply = .ok(#"{"LastEvaluatedKey":{"pk":{"S":"a"},"n":{"N":"10"}}}"#)

  @Test func unprocessedItemsMayComeAgainInAnyForm() {
    var script: CallScript = CallScript()
    script.batch(0..<6, leaving: 2..<6)
    script.batch(4..<9)
    script.call("GetItem", #""Key":{"pk":{"S":"2"}}"#)
    #expect(script.kinds == [.unprocessedDropped])
    #expect(script.findings.first?.count == 2)
    for key in 2..<4 { script.call("PutItem", #""Item":{"pk":{"S":"\#(key)"},"newer":{"N":"1"}}"#) }
    #expect(script.all.isEmpty)
  }

  @Test(arguments: [("ThrottlingError", 1), ("TransactionConflict", 1), ("ConditionalCheckFailed", 0)])
  func aStatementOfABatchThatFailsForTheMomentMustComeAgain(code: String, findings: Int) {
    let statements: [String] = ["a", "b"].map { #"{"Statement":"DELETE FROM Orders WHERE pk = '\#($0)'"}"# }
    var script: CallScript = CallScript()
    script.call(
      "BatchExecuteStatement", #""Statements":[\#(statements.joined(separator: ","))]"#,
      .ok(#"{"Responses":[{},{"Error":{"Code":"\#(code)"}}]}"#))
    #expect(script.kinds.count { $0 == .unprocessedDropped } == findings)
    script.call("BatchExecuteStatement", #""Statements":[\#(statements[1])]"#, .ok(#"{"Responses":[{}]}"#))
    #expect(script.all.isEmpty)
  }

  @Test func givingUpAfterARetryIsOnlyADoubt() {
    var script: CallScript = CallScript()
    script.batch(0..<6, leaving: 2..<6)
    script.batch(2..<6, leaving: 4..<6)
    #expect(script.all.map(\.isDoubtful) == [true])
  }

  @Test(arguments: [(1.0, []), (10, [true, true]), (60, [false, false])] as [(Double, [Bool])])
  func aRunThatWasCutShortMayHaveBeenAboutToGoOn(end: Double, doubts: [Bool]) {
    var script: CallScript = CallScript()
    script.batch(0..<2, leaving: 1..<2)
    script.call("Scan", #""Select":"COUNT""#, Self.cut)
    #expect(RecordedRun(script.calls, cutAtSeconds: end).findings.map(\.isDoubtful) == doubts)
  }

  @Test func aFirstPageNeedsALimitOrASecondPage() {
    var script: CallScript = CallScript()
    script.call("Scan", #""Limit":5"#, Self.cut)
    #expect(script.all.isEmpty)
    script.call("Scan", #""Select":"COUNT""#, Self.cut)
    #expect(script.kinds == [.pageNotContinued])
    script.call("Scan", #""ExclusiveStartKey":{"n":{"N":"1E1"},"pk":{"S":"a"}}"#, Self.cut)
    #expect(script.all.isEmpty)
  }

  @Test func aSelectIsContinuedByItsToken() {
    let select: String = #""Statement":"SELECT * FROM Orders""#
    var script: CallScript = CallScript()
    script.call("ExecuteStatement", select, .ok(#"{"NextToken":"AQ==","LastEvaluatedKey":{"pk":{"S":"a"}}}"#))
    #expect(script.kinds == [.pageNotContinued])
    script.call("ExecuteStatement", select + #","NextToken":"AQ==""#)
    #expect(script.all.isEmpty)
  }

  @Test(arguments: [
    ("pk = :v", true), ("a > :v AND (:v = pk AND b = :v)", true), ("city = :v", true), ("shop = :v AND due < :v", true),
    ("shop = :v", false), ("pk = :v OR a = :v", false), ("NOT pk = :v", false), ("begins_with(pk, :v)", false),
    ("m.pk = :v", false),
  ])
  func aScanIsFoundOnlyIfAQueryGivesTheSameItems(filter: String, isFound: Bool) {
    var script: CallScript = CallScript()
    script.call("Scan", #""FilterExpression":"\#(filter)","ExpressionAttributeValues":{":v":{"S":"x"}}"#)
    #expect(script.kinds == (isFound ? [.scanForQuery] : []))
  }

  @Test(arguments: [("city", true), ("pk", false)]) func aSelectCanBeAScan(name: String, isFound: Bool) {
    var script: CallScript = CallScript()
    script.call("ExecuteStatement", #""Statement":"SELECT * FROM Orders WHERE \#(name) = 'x'""#)
    #expect(script.kinds == (isFound ? [.scanForQuery] : []))
  }

  @Test(arguments: [(20, 0.01, true), (2, 0.01, false), (300, 0.01, false), (20, 1, false)] as [(Int, Double, Bool)])
  func aHotKeyIsBusyAndStandsOut(others: Int, pause: Double, isFound: Bool) {
    var script: CallScript = CallScript()
    for key in 0..<others { script.call("GetItem", #""Key":{"pk":{"S":"\#(key)"}}"#) }
    for _ in 0..<300 { script.call("GetItem", after: pause) }
    #expect(script.kinds == (isFound ? [.hotKey] : []))
  }

  @Test(arguments: [
    (#"300,"Table":{"CapacityUnits":300}"#, true), ("300", false), ("3000", true),
    (#"300,"Table":{"CapacityUnits":150},"GlobalSecondaryIndexes":{"byCity":{"CapacityUnits":150}}"#, false),
  ])
  func aKeyBeyondThePartitionLimitIsHotByItself(units: String, isFound: Bool) {
    var script: CallScript = CallScript()
    for _ in 0..<20 {
      script.call("DeleteItem", CallScript.key, .ok(#"{"ConsumedCapacity":{"CapacityUnits":\#(units)}}"#), after: 0.2)
    }
    #expect(script.kinds == (isFound ? [.hotKey] : []))
  }

  @Test(arguments: [(1, "", true), (25, "", false), (1, "{}", false)])
  func onlyEmptyReadsOfOneShardAreTooMany(shards: Int, records: String, isFound: Bool) {
    var script: CallScript = CallScript()
    for turn in 0..<100 {
      let answer: String = #"{"Records":[\#(records)],"NextShardIterator":"\#(turn + shards)"}"#
      script.call("GetRecords", #""ShardIterator":"\#(turn)""#, .ok(answer), after: 0.01)
    }
    #expect(script.kinds == (isFound ? [.streamReadTooOften] : []))
  }

  @Test func aRareUseSurvivesAmongManySightings() {
    var log: SightingLog = SightingLog(countMax: 100)
    for turn in 0..<5_000 {
      let time: Double = Double(turn) / 100
      log.add(
        CallSighting(
          fromSeconds: time, toSeconds: time, region: "here", coordinators: ["c1"], operation: "GetItem",
          table: "Orders",
          kind: .read, hash: turn == 777 ? .max : 0))
    }
    #expect(log.all.count <= 100)
    #expect(log.all.filter { $0.touches(1...UInt64.max) }.map(\.fromSeconds) == [7.77])
  }

  @Test(arguments: [300, FixedOrder.firstTable.rawValue])
  func aPartitionHasTheHashThatTheClusterGivesIt(id: UInt32) {
    var table: KnownTable? = KnownTable(JSONValue(body: Array(CallScript.table.utf8)))
    table?.id = id
    let partition: AttributeValue = .string([65, 0, 66])
    #expect(table?.hash(of: partition) == RowKey(table: TableID(id), partition: partition).hash)
  }

  @Test func aKeyStaysTextInThePage() {
    var report: ApplicationReport = ApplicationReport()
    report.findings = [
      ApplicationFinding(
        kind: .hotKey, operation: "GetItem", table: "Orders", count: 1, fromSeconds: 0, toSeconds: 1, detail: "",
        keys: ["<b>"])
    ]
    #expect(report.html.contains("Keys: &lt;b&gt;"))
  }
}
