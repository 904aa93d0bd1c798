import Client
import Items
import NIOHTTP1
import Tables
import Testing

@Suite struct TableClientTests {
  private static let keyJSON = #"{"id":{"S":"a"}}"#
  private let key = AttributeMap([AttributeMap.Element(name: Array("id".utf8), value: .text("a"))])

  /// Returns the result of `call`, and the last request that it sent.
  private func exchange<Value: Sendable>(
    _ answer: String, status: HTTPResponseStatus = .ok, _ call: @Sendable (TableClient) async throws -> Value
  ) async throws -> (result: Result<Value, any Error>, request: String) {
    let server = try StubServer()
    server.answer(status, answer)
    let result: Result<Value, any Error> = await HTTPClient.during { http in
      do {
        return .success(try await call(TableClient("t", DynamoClient(endpoint: server.endpoint, http: http))))
      } catch {
        return .failure(error)
      }
    }
    await server.stop()
    return (result, server.lastBody)
  }

  @Test func aQuerySendsItsOptionsAndReturnsTheNextKey() async throws {
    let (result, request) = try await exchange(#"{"Items":[\#(Self.keyJSON)],"LastEvaluatedKey":\#(Self.keyJSON)}"#) {
      var read = TableRead.query("id = :p", [":p": .text("a")])
      read.projection = read.placeholders.name("size")
      read.isDescending = true
      read.limit = 2
      return try await $0.page(read, after: key)
    }
    let expected = """
      {"TableName":"t","KeyConditionExpression":"id = :p","ProjectionExpression":"#n0","ConsistentRead":true,\
      "ScanIndexForward":false,"Limit":2,"ExpressionAttributeValues":{":p":{"S":"a"}},\
      "ExpressionAttributeNames":{"#n0":"size"},"ExclusiveStartKey":\(Self.keyJSON)}
      """
    #expect(request == expected)
    let page = try result.get()
    #expect(page.items == [key])
    #expect(page.next == key)
  }

  @Test(arguments: ["", #","LastEvaluatedKey":null"#, #","LastEvaluatedKey":{}"#])
  func anAbsentNullOrEmptyKeyEndsThePages(_ ending: String) async throws {
    let page = try await exchange(#"{"Items":[]\#(ending)}"#) { try await $0.page(.scan) }.result.get()
    #expect(page.next == nil)
    #expect(page.hasItemList)
  }

  @Test func anAnswerWithoutItsListOrCountIsNoEmptyTable() async throws {
    let page = try await exchange("{}") { try await $0.page(.scan) }.result.get()
    #expect(!page.hasItemList)
    let (count, request) = try await exchange("{}") { try await $0.count(.scan) }
    #expect(request == #"{"TableName":"t","ConsistentRead":true,"Select":"COUNT"}"#)
    #expect(throws: CallError.self) { try count.get() }
  }

  @Test func aBatchReturnsItsUnprocessedKeys() async throws {
    let keys = #"{"t":{"ConsistentRead":true,"Keys":[\#(Self.keyJSON)]}}"#
    let (result, request) = try await exchange(#"{"Responses":{"t":[]},"UnprocessedKeys":\#(keys)}"#) {
      try await $0.get(some: [key])
    }
    #expect(request == #"{"RequestItems":\#(keys)}"#)
    let batch = try result.get()
    #expect(batch.items.isEmpty)
    #expect(batch.unprocessed == [key])
  }

  @Test(arguments: ["ConditionalCheckFailed", "TransactionConflict", "ValidationError"])
  func aCancelledTransactionIsJudgedByItsCodes(_ code: String) async throws {
    let answer = """
      {"__type":"x#TransactionCanceledException","message":"ConditionalCheckFailed",\
      "CancellationReasons":[{"Code":"None"},{"Code":"\(code)"}]}
      """
    let (result, request) = try await exchange(answer, status: .badRequest) {
      let actions = [ItemAction(.put(item: key)), ItemAction(.check(key: key), if: "attribute_exists(id)")]
      try await $0.transact(actions, token: "once")
    }
    let expected = """
      {"TransactItems":[{"Put":{"TableName":"t","Item":\(Self.keyJSON)}},{"ConditionCheck":{"TableName":"t",\
      "Key":\(Self.keyJSON),"ConditionExpression":"attribute_exists(id)"}}],"ClientRequestToken":"once"}
      """
    #expect(request == expected)
    let error = try #require(throws: CallError.self) { try result.get() }
    #expect(error.cancellationCodes == ["None", code])
    #expect(error.isFalseCondition == (code == "ConditionalCheckFailed"))
    #expect(error.isRace == (code != "ValidationError"))
  }
}
