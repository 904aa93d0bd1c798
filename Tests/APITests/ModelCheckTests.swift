import Coordinator
import Messages
import Testing

@testable import DataAPI

/// The expected texts and orders are those recorded on the service by dynamodb-conformance, ExtendDB and Amazon.
@Suite struct ModelCheckTests {
  private let table: String = #""TableName":"single""#
  /// Each operation skips the member that it does not have.
  private let row: String = #""Key":{"PK":{"S":"a"}},"Item":{"PK":{"S":"a"}}"#
  private let badReturns: String = #""ReturnValues":"X","ReturnConsumedCapacity":"X","ReturnItemCollectionMetrics":"X""#
  private let one: String = "1 validation error detected: "
  private let unnamed: String = "Failed to satisfy constraint: Member must satisfy enum value set: "

  private func send(_ operation: String, _ members: String...) throws -> Answered {
    try ask(operation, "{\(members.joined(separator: ","))}") { _ in .written(.init(oldBytes: 0, newBytes: 1)) }
  }

  /// The member that each violation names, or "?".
  private func named(in answer: Answered) -> [String] {
    (answer.message ?? "").split(separator: ";").map { (violation: Substring) -> String in
      String(violation.split(separator: "'").dropLast().last ?? "?")
    }
  }

  private func value(inLists count: Int) -> String {
    String(repeating: #"{"L":["#, count: count) + #"{"NS":["1"]}"# + String(repeating: "]}", count: count)
  }

  private func condition(inLists count: Int) -> String {
    #""ConditionExpression":"a <> :v","ExpressionAttributeValues":{":v":\#(value(inLists: count))}"#
  }

  @Test func onlyAnUpdateStopsAtUnknownReturnValues() throws {
    let text: String = "\(one)\(unnamed)[ALL_OLD, UPDATED_OLD, ALL_NEW, UPDATED_NEW, NONE]"
    #expect(try send("UpdateItem", table, row, badReturns).message == text)
    let all: [String] = ["returnConsumedCapacity", "?", "returnItemCollectionMetrics"]
    #expect(named(in: try send("PutItem", table, row, badReturns)) == all)
    #expect(named(in: try send("DeleteItem", table, row, badReturns)) == all)
  }

  @Test func onlyAnUpdateDoesNotCountUnknownCapacity() throws {
    let bad = #""ReturnConsumedCapacity":"X""#
    let text = try #require(try send("UpdateItem", table, row, bad).message)
    #expect(try send("PutItem", table, row, bad).message == one + text)
  }

  @Test func aValueWithoutTypeBringsTheOlderWords() throws {
    let bad = #""Limit":0,"Segment":-1,"TotalSegments":0"#
    #expect(named(in: try send("Scan", table, bad)) == ["Limit", "Segment", "TotalSegments"])
    let older = try send("Scan", table, bad, #""ExclusiveStartKey":{"PK":{}}"#)
    #expect(named(in: older) == ["segment", "totalSegments", "limit"])
  }

  @Test func eachWriteListsAnIncompleteRequestInItsOwnOrder() throws {
    let bad: String = #"\#(badReturns),"ConditionalOperator":"X","ReturnValuesOnConditionCheckFailure":"X""#
    let (values, joiner, failure) = ("returnValues", "conditionalOperator", "returnValuesOnConditionCheckFailure")
    let (capacity, metrics) = ("returnConsumedCapacity", "returnItemCollectionMetrics")
    #expect(named(in: try send("PutItem", table, bad)) == [values, joiner, "item", failure, capacity, metrics])
    #expect(named(in: try send("DeleteItem", table, bad)) == [values, joiner, failure, capacity, metrics, "key"])
    let update: Answered = try send("UpdateItem", #""TableName":"""#, bad)
    #expect(named(in: update) == [capacity, "tableName", values, joiner, failure, metrics, "key"])
  }

  @Test(arguments: [40, 63, 1_000]) func aVeryDeepRequestHasTheOlderWords(lists: Int) throws {
    let expected: String = #""Expected":{"a":{"Value":\#(value(inLists: lists))}}"#
    let member: String = lists == 40 ? "?" : "returnValues"
    #expect(named(in: try send("PutItem", table, row, expected, #""ReturnValues":"X""#)) == [member])
    let delete: Answered = try send("DeleteItem", table, row, condition(inLists: lists), #""ReturnValues":"ALL_NEW""#)
    let opening: String = lists == 40 ? one : ""
    #expect(delete.message == "\(opening)ReturnValues can only be ALL_OLD or NONE")
  }

  @Test func anUnknownOperatorIsReportedAlone() throws {
    let conditions: String = #"{"a":{"ComparisonOperator":"NULL"},"b":{"ComparisonOperator":"NULL"}}"#
    let bad: String = #""QueryFilter":\#(conditions),"Expected":\#(conditions),"ConditionalOperator":"X","Select":"X""#
    let text =
      "Value 'X' at 'conditionalOperator' failed to satisfy constraint: Member must satisfy enum value set: [AND, OR]"
    #expect(try send("Query", table, bad).message == text)
    #expect(try send("PutItem", table, row, bad).message == one + text)
  }

  @Test(arguments: [32, 61, 62, 1_000]) func operandsAreNoDeeperThanItems(lists: Int) throws {
    for operation in ["UpdateItem", "PutItem"] {
      #expect(try send(operation, table, row, condition(inLists: lists)).message?.contains("Nesting Levels") == true)
    }
  }

  @Test func aBatchGetListsABadNameWithOtherViolations() throws {
    let items: String = #""RequestItems":{"a b":{"Keys":[{"PK":{"S":"a"}}]}}"#
    #expect(named(in: try send("BatchGetItem", items, badReturns)) == ["requestItems", "returnConsumedCapacity"])
  }

  @Test(arguments: ["ListTagsOfResource", "TagResource", "UntagResource"])
  func tagsOfAnotherAccountAreDenied(operation: String) throws {
    let arn: String = #""ResourceArn":"arn:aws:dynamodb:eu-central-1:123456789012:table/single""#
    let answer: Answered = try send(operation, arn, #""Tags":[{"Key":"a","Value":"b"}],"TagKeys":["a"]"#)
    #expect(answer.status == 400)
    #expect(answer.type == "AccessDeniedException")
  }
}
