import NIOHTTP1
import Testing

@testable import CallAnalysis

struct RepeatedWriteTests {
  private static let sdk: HTTPHeaders = ["amz-sdk-invocation-id": "one"]
  private static let add: String = update("ADD n :n")

  private static func update(_ expression: String, if condition: String = "") -> String {
    #"\#(CallScript.key),"UpdateExpression":"\#(expression)","#
      + (condition.isEmpty ? "" : #""ConditionExpression":"\#(condition)","#)
      + #""ExpressionAttributeValues":{":n":{"N":"1"},":cap":{"N":"9"},":l":{"L":[{"N":"1"}]},":s":{"SS":["x"]}}"#
  }

  private func isFound(_ operation: String, _ members: String) -> Bool {
    var script: CallScript = CallScript()
    script.call(operation, members, .lost, headers: Self.sdk)
    script.call(operation, members, headers: Self.sdk)
    return script.findings.map(\.repeatedBy) == [.sdk]
  }

  @Test(arguments: [
    ("ADD n :n", ""), ("SET a = :n, m.n = :n + m.n", ""), ("SET n = if_not_exists(n, :n) - :n", ""),
    ("SET l = list_append(if_not_exists(l, :l), :l)", ""), ("REMOVE l[0]", ""), ("ADD n :n", "attribute_exists(pk)"),
    ("SET n = n - :n", "n >= :n AND attribute_not_exists(gone)"), ("ADD n :n", "n < :cap"),
    ("ADD n :n", "attribute_not_exists(n) OR n < :cap"), ("ADD m.n :n", "m.n BETWEEN :n AND :cap"),
    ("SET t = :cap ADD n :n", "t <= :cap"), ("SET t = :cap ADD n :n", "attribute_exists(t)"),
    ("ADD m.n :n", "m.t = :n"), ("SET l = list_append(l, :l)", "size(l) < :cap"),
    ("REMOVE l[0]", "size(l) >= :n"), ("ADD n :cap", "n <= :cap"), ("SET n = n - :n", "n BETWEEN :n AND :cap"),
    ("SET n = n - :n", "n <> :n"), ("ADD m.n :n", "attribute_not_exists(m.frozen)"),
    ("SET l = list_append(l, :l)", "size(l) >= :n"),
  ])
  func anUpdateThatAccumulatesIsFound(expression: String, condition: String) {
    #expect(isFound("UpdateItem", Self.update(expression, if: condition)))
  }

  @Test(arguments: [
    ("ADD s :s", ""), ("SET n = m + :n", ""), ("SET n = if_not_exists(n, :n)", ""), ("SET l = list_append(k, :l)", ""),
    ("ADD n :n, v :n", "v = :n"), ("ADD n :n, s :s", "NOT contains(s, :n)"), ("ADD n :n", "attribute_not_exists(pk)"),
    ("ADD n :n REMOVE todo", "attribute_exists(todo)"), ("SET t = :cap ADD n :n", "t < :cap"), ("ADD n :n", "n < :n"),
    ("ADD v :n", "attribute_not_exists(v) OR v = :n"), ("ADD m.n :n, m.v :n", "m.v = :n"), ("REMOVE l[0]", "l[1] = :n"),
    ("SET l = list_append(l, :l)", "NOT contains(l, :n)"), ("SET l = list_append(l, :l)", "attribute_not_exists(l[7])"),
    ("REMOVE l[0]", "size(l) = :n"), ("ADD n :cap", "n < :cap"), ("ADD m.n :n", "attribute_not_exists(m.n)"),
  ])
  func anIdempotentOrGuardedUpdateIsNot(expression: String, condition: String) {
    #expect(!isFound("UpdateItem", Self.update(expression, if: condition)))
  }

  private func doubts(_ expression: String, if condition: String, repeat reply: CallScript.Reply) -> [Bool] {
    var script: CallScript = CallScript()
    script.call("UpdateItem", Self.update(expression, if: condition), .lost, headers: Self.sdk)
    script.call("UpdateItem", Self.update(expression, if: condition), reply, headers: Self.sdk)
    return script.all.map(\.isDoubtful)
  }

  /// Each of these can be applied twice, depending on the item.
  @Test(arguments: [
    ("SET l[0].n = l[0].n + :n", "l[0].t = :n"), ("SET m.n = m.n + :n, m.t = :cap", "m.n < :cap"),
    ("REMOVE l[0]", "size(l) > :cap"), ("REMOVE l[0], l[1]", "size(l) >= :n"), ("SET n = n - :cap", "NOT n < :cap"),
    ("ADD n :n, s :s", "attribute_exists(s)"), ("ADD n :n, s :s", "size(s) < :cap"), ("ADD n :n", "n < m"),
    ("ADD m.n :n, m.t :n", "attribute_not_exists(m.frozen)"), ("ADD n :n, v :n", "v = :n OR t = :n"),
    ("SET t = if_not_exists(t, :n) ADD n :n", "attribute_not_exists(t) OR t = :n"),
    ("SET m.t = :n, m.n = m.n + :n", "m.t = :n"), ("SET l = list_append(l, :l)", "attribute_not_exists(l[99])"),
  ])
  func aRepeatThatPassesAnUncertainConditionIsNeverSilent(expression: String, condition: String) {
    #expect(doubts(expression, if: condition, repeat: .done).count == 1)
  }

  @Test func aRepeatThatAnUncertainConditionStopsIsNoDoubt() {
    #expect(doubts("ADD n :n", if: "n < m", repeat: .error("ConditionalCheckFailedException")).isEmpty)
  }

  /// The repeat passes because the first attempt had no effect.
  @Test(arguments: [
    ("ADD n :n, v :n", "v = :n"), ("ADD v :n", "attribute_not_exists(v) OR v = :cap"),
    ("ADD m.n :n, m.v :n", "m.v = :n"),
    ("ADD v :n", "attribute_not_exists(pk) OR v = :cap"),
    ("SET t = :cap ADD n :n", "attribute_not_exists(t) OR t < :cap"),
    ("ADD n :n REMOVE todo", "attribute_exists(todo)"), ("SET m.done = :n ADD n :n", "attribute_not_exists(m.done)"),
  ])
  func aCertainConditionLeavesNoDoubt(expression: String, condition: String) {
    #expect(doubts(expression, if: condition, repeat: .done).isEmpty)
  }

  @Test func legacyParametersAndPartiQLAreRead() {
    #expect(isFound("UpdateItem", CallScript.key + #","AttributeUpdates":{"n":{"Action":"ADD","Value":{"N":"1"}}}"#))
    #expect(isFound("ExecuteStatement", #""Statement":"UPDATE Orders SET n = n + 1 WHERE pk = 'a'""#))
    #expect(!isFound("ExecuteStatement", #""Statement":"UPDATE Orders SET n = n + 1 WHERE pk = 'a' AND n = 4""#))
  }

  @Test(arguments: [("one", false), ("two", true)]) func onlyTheSameTokenProtects(token: String, isFound: Bool) {
    let items: String = #""TransactItems":[{"Update":{"TableName":"Orders",\#(Self.add)}}]"#
    var script: CallScript = CallScript()
    script.call("TransactWriteItems", items + #","ClientRequestToken":"one""#, .lost)
    script.call("TransactWriteItems", #""ClientRequestToken":"\#(token)","# + items)
    #expect(script.findings.map(\.repeatedBy) == (isFound ? [.application] : []))
  }

  @Test(arguments: [("attribute_not_exists", true), ("attribute_exists", false)])
  func aPutProtectsItsTransactionIfItFalsifiesItsCondition(function: String, protects: Bool) {
    let put: String =
      #"{"TableName":"Orders","Item":{"pk":{"S":"b"}},"ConditionExpression":"\#(function)(pk)"}"#
    #expect(
      protects
        != isFound(
          "TransactWriteItems", #""TransactItems":[{"Update":{"TableName":"Orders",\#(Self.add)}},{"Put":\#(put)}]"#))
  }

  @Test func aThrottledAttemptHadNoEffect() {
    var script: CallScript = CallScript()
    script.call("UpdateItem", Self.add, .throttled, headers: Self.sdk)
    script.call("UpdateItem", Self.add, headers: Self.sdk)
    #expect(script.all.isEmpty)
  }

  @Test(arguments: [
    ("amz-sdk-request", "ttl=1; attempt=2; max=3", CallRepeater.sdk), ("amz-sdk-retry", "1/25/495", .sdk),
    ("user-agent", "other", .unknown),
  ])
  func headersTellWhoRepeated(name: String, value: String, repeater: CallRepeater) {
    var script: CallScript = CallScript()
    script.call("UpdateItem", Self.add, .lost, headers: [:])
    script.call("UpdateItem", Self.add, headers: [name: value])
    #expect(script.findings.map(\.repeatedBy) == [repeater])
  }

  @Test func theNextIncrementOfACounterIsOnlyADoubt() {
    var script: CallScript = CallScript()
    for reply: CallScript.Reply in [.done, .lost, .done] { script.call("UpdateItem", Self.add, reply) }
    #expect(script.all.map(\.isDoubtful) == [true])
  }

  @Test func anotherThreadDoesNotHideTheRepeatOfAnSDK() {
    var script: CallScript = CallScript()
    script.call("UpdateItem", Self.add, .lost, headers: Self.sdk)
    script.call("UpdateItem", Self.add)
    script.call("UpdateItem", Self.add, headers: Self.sdk)
    #expect(script.all.map(\.repeatedBy) == [.sdk])
  }
}
