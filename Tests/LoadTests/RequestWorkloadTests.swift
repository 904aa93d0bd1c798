import Items
import Settings
import Testing

@testable import Load

@Suite struct RequestWorkloadTests {
  /// The pattern stands in line 13.
  private func workload(_ pattern: String, more: String = "") throws(SettingsError) -> Workload {
    try Workload.parse(
      """
      kind: requests
      tables:
        - TableName: ttt
          AttributeDefinitions: [{AttributeName: id, AttributeType: S}, {AttributeName: g, AttributeType: N}]
          KeySchema: [{AttributeName: id, KeyType: HASH}]
          GlobalSecondaryIndexes: [{IndexName: byg, KeySchema: [{AttributeName: g, KeyType: HASH}], Projection: {}}]
      values:
        - {name: user, range: [0, 1..9], weights: [3, 7]}
        - {name: peer, other: user}
        - {name: word, choices: ['a"b', c]}
        - {name: key, pattern: 'U{user}'}
      patterns:
        - {name: p, \(pattern)}
      \(more)
      """, source: "w.yaml")
  }

  private func operations(_ pattern: String, count: Int = 1, more: String = "") throws -> [LoadOperation] {
    var source = try workload(pattern, more: more).source(seed: 1, thread: 0, threads: 1)
    return (0..<count).map { _ in source.next() }
  }

  private func answer(_ run: inout PatternRun, _ json: String) -> PatternRun.Next {
    Array(json.utf8).withUnsafeBufferPointer { run.advance($0) }
  }

  @Test(
    "A wrong template is refused with its line and cause",
    arguments: [
      ("GetItem: {TableName: ttt, Keys: {id: a}}", "did you mean 'Key'"),
      ("GetItem: {TableName: ttt, Key: {id: '{usr}'}}", "did you mean 'user'"),
      ("GetItem: {TableName: ttt, Key: {id: {user}}}", "needs quotes"),
      ("GetItem: {TableName: ttt, Key: {id: '{user'}}", "no partner"),
      ("GetItem: {TableName: ttt, Key: {id: 5}}", "id (S) is given as N"),
      ("GetItem: {TableName: ttt, Key: {id: a, x: b}}", "whose key is id (S)"),
      ("GetItem: {TableName: ttt, Key: {id: '{later.Item.id}'}}", "no earlier step"),
      ("GetItem: {TableName: ttt, Key: {id: a}, ProjectionExpression: status}", "reserved keyword"),
      ("PutItem: {TableName: ttt, Item: {id: a, n: {N: '{word}'}}}", "numeric"),
      ("PutItem: {TableName: ttt, Item: {id: a, g: x}}", "g (N) is given as S"),
      ("PutItem: {TableName: ttt, Item: {id: a, x: '{letters:409600}'}}", "400 KB"),
      ("PutItem: {TableName: ttt, Item: {id: a, x: {L: [{repeat: 999, each: '{letters:99999}'}]}}}", "16 MB"),
      ("UpdateItem: {TableName: ttt, Key: {id: a}, UpdateExpression: 'SET x = :v'}", "not defined"),
      ("UpdateItem: {TableName: ttt, Key: {id: a}, UpdateExpression: REMOVE id}", "cannot change the key"),
      ("Query: {TableName: ttt}", "needs a KeyConditionExpression"),
      ("Query: {TableName: ttt, KeyConditionExpression: 'g = :g', ExpressionAttributeValues: {':g': 1}}", "key schema"),
      ("Scan: {TableName: ttt, IndexName: by}", "did you mean 'byg'"),
      ("Scan: {TableName: ttt, IndexName: byg, ConsistentRead: true}", "no consistent reads"),
      ("Scan: {TableName: ttt, Limit: '{user}'}", "from 1"),
      ("BatchGetItem: {RequestItems: {ttt: {Keys: [{repeat: 2, each: {id: '{user}'}}]}}}", "one item twice"),
      ("BatchGetItem: {RequestItems: {ttt: {Keys: [{repeat: 1..101, each: {id: '{uuid}'}}]}}}", "1 to 100"),
      ("ExecuteStatement: {Statement: 'SELEC * FROM ttt'}", "well formed"),
      (
        "UpdateItem: {TableName: ttt, Key: {id: a}, UpdateExpression: 'SET g=:v', ExpressionAttributeValues: {':v': x}}",
        "g (N)"
      ),
      ("Scan: {TableName: ttt, IndexName: byg, Select: ALL_ATTRIBUTES}", "does not hold all"),
      ("Scan: {TableName: ttt, IndexName: byg, ExclusiveStartKey: {id: a}}", "lacks the key g"),
      ("BatchGetItem: {RequestItems: {ttt: {Keys: [{repeat: 0..1, each: {id: a}}]}}}", "must not be empty"),
      ("BatchExecuteStatement: {Statements: [{Statement: SELECT * FROM ttt}]}", "primary key"),
    ])
  func refusals(pattern: String, cause: String) throws {
    let error = try #require(throws: SettingsError.self) { try workload(pattern) }
    #expect(error.line == 13 && error.message.contains(cause), "\(error)")
  }

  @Test("A value is drawn once for an operation, by its weights, and stays text")
  func values() throws {
    let put =
      "PutItem: {TableName: ttt, Item: {id: '{user}', a: '{user+1:3}', b: '{peer}', c: '{{{word}}}', d: '{letters:20}'}}"
    let made = try operations(put, count: 4_000)
    #expect(try made == operations(put, count: 4_000))
    let items = made.map { JSONValue(filled: $0.call.body)["Item"]?.fields.compactMap { $0.value["S"]?.text } ?? [] }
    #expect(items.allSatisfy { Int($0[1]) == Int($0[0])! + 1 && $0[1].count == 3 && $0[2] != $0[0] })
    #expect((1_100...1_300).contains(items.count { $0[0] == "0" }))
    #expect(Set(items.map { $0[3] }) == ["{a\"b}", "{c}"] && Set(items.map { $0[4] }).count == 4_000)
  }

  @Test("Each thousand operations have the mix of the weights")
  func mix() throws {
    let made = try operations(
      "Scan: {TableName: ttt}", count: 2_000, more: "  - {name: q, weight: 19, Scan: {TableName: ttt}}")
    #expect([made[..<1_000], made[1_000...]].map { $0.count { $0.kind == 0 } } == [50, 50])
  }

  @Test("A repeat can use up a skewed range without a double key")
  func repeats() throws {
    let get = "BatchGetItem: {RequestItems: {ttt: {Keys: [{repeat: 10, vary: [key], each: {id: '{key}'}}]}}}"
    for operation in try operations(get, count: 200, more: "tablePrefix: my_") {
      #expect(
        Set(JSONValue(filled: operation.call.body)["RequestItems"]?["my_ttt"]?["Keys"]?.elements ?? []).count == 10)
    }
  }

  @Test("Every combination gets its items, however many threads make them", arguments: [1, 3, 32])
  func items(threads: Int) throws {
    let groups =
      "items: [{table: ttt, for: [user, word], count: 2, item: {id: '{user}{word}{number%2}'}}, {table: ttt, item: {id: z}}]"
    let workload = try workload("Scan: {TableName: ttt}", more: groups)
    let ids = (0..<threads).flatMap { workload.rows(seed: 1, thread: $0, threads: threads) }
      .flatMap { RequestPart.all(in: JSONValue(filled: $0.body)) }.compactMap { $0.json["Item"]?["id"]?["S"]?.text }
    #expect(ids.sorted() == (0...9).flatMap { ["\($0)a\"b0", "\($0)a\"b1", "\($0)c0", "\($0)c1"] } + ["z"])
  }

  @Test("A step follows the pages, and uses the last one with items")
  func steps() throws {
    let steps =
      "steps: [{name: s, pages: all, Scan: {TableName: ttt}}, "
      + "{PutItem: {TableName: ttt, Item: {id: 'x{s.Items[-1].id}', g: '{s.Items[any].g.N-8}'}}}]"
    let start = try #require(operations(steps)[0].run)
    var (run, empty, lacking) = (start, start, start)
    #expect(answer(&run, #"{"Items":[{"id":{"S":"\""},"g":{"N":"7"}}],"LastEvaluatedKey":{"id":{"S":"k"}}}"#) == .page)
    #expect(JSONValue(filled: run.call.body).compact == #"{"TableName":"ttt","ExclusiveStartKey":{"id":{"S":"k"}}}"#)
    #expect(answer(&run, #"{"Items":[]}"#) == .step)
    #expect(JSONValue(filled: run.call.body)["Item"]?.compact == #"{"id":{"S":"x\""},"g":{"N":"-1"}}"#)
    #expect(answer(&run, "{}") == .done && run.madeUpCalls == [start.call])
    #expect(answer(&empty, #"{"Items":[]}"#) == .nothingFound)
    let failure = WireFailure("no usable {s.Items[-1].id} in the answer", effect: .none, isTransient: false)
    #expect(answer(&lacking, #"{"Items":[{}]}"#) == .failed(failure))
  }

  @Test(
    "A part of an answer keeps its type and value",
    arguments: [
      ("'{each.b.BOOL}'", #"{"BOOL":true}"#), ("'{each.s.NS[0]}'", #"{"N":"4"}"#), ("'{each.m.n+1}'", #"{"N":"2.5"}"#),
      ("'{each.big+1}'", #"{"N":"9223372036854775808"}"#),
      ("[{repeat: '{each.s}', each: '{each}'}]", #"{"L":[{"N":"4"}]}"#),
      ("[{repeat: '{each.l}', each: '{each}'}, {x: 1}]", #"{"L":[{"M":{"x":{"N":"1"}}}]}"#),
    ])
  func partsOfAnswers(template: String, value: String) throws {
    let steps =
      "steps: [{name: a, BatchGetItem: {RequestItems: {ttt: {Keys: [{id: a}]}}}}, "
      + "{PutItem: {TableName: ttt, Item: {id: a, v: [{repeat: '{a.Responses.ttt}', each: \(template)}]}}}]"
    let item =
      #"{"b":{"BOOL":true},"s":{"NS":["4"]},"m":{"M":{"n":{"N":"1.5"}}},"l":{"L":[]},"big":{"N":"\#(Int.max)"}}"#
    var run = try #require(operations(steps, more: "tablePrefix: my_")[0].run)
    #expect(answer(&run, #"{"Responses":{"my_ttt":[\#(item)]}}"#) == .step)
    #expect(JSONValue(filled: run.call.body)["Item"]?["v"]?["L"]?[0]?.compact == value)
  }

  @Test("A pasted client token does not turn transactions into repeats")
  func tokens() throws {
    let write = "TransactWriteItems: {ClientRequestToken: x, TransactItems: [{Delete: {TableName: ttt, Key: {id: a}}}]}"
    #expect(try Set(operations(write, count: 5).map(\.call.body)).count == 5)
  }

  @Test("A batch is no success while a part of it is unprocessed or has failed")
  func batches() throws {
    var run = try #require(operations("BatchGetItem: {RequestItems: {ttt: {Keys: [{id: a}, {id: b}]}}}")[0].run)
    let rest = #"{"ttt":{"Keys":[{"id":{"S":"b"}}]}}"#
    for _ in 0..<10 { #expect(answer(&run, #"{"UnprocessedKeys":\#(rest)}"#) == .remainder) }
    #expect(JSONValue(filled: run.call.body)["RequestItems"]?.compact == rest)
    #expect(
      answer(&run, #"{"UnprocessedKeys":\#(rest)}"#)
        == .failed(WireFailure("unprocessed", effect: .none, isTransient: false)))
    run = try #require(
      operations(#"BatchExecuteStatement: {Statements: [{Statement: "DELETE FROM ttt WHERE id = 'a'"}]}"#)[0].run)
    #expect(answer(&run, #"{"Responses":[{"Error":{"Code":"ThrottlingError"}}]}"#) == .remainder)
    var failure = WireFailure("AccessDenied", effect: .unknown, isTransient: false)
    failure.reasons = ["AccessDenied"]
    #expect(answer(&run, #"{"Responses":[{"Error":{"Code":"AccessDenied"}}]}"#) == .failed(failure))
  }

  @Test(
    "An empty answer is known in any order and spacing",
    arguments: [
      ("{}", false), (#"{"ConsumedCapacity": {}, "Item": {}}"#, true), (#"{"Items": [ ], "Count": 0}"#, false),
      (#"{"Count":3}"#, true), (#"{"Responses":{"a":[],"b":[{}]}}"#, true), (#"{"Responses":{"a":[]}}"#, false),
      (#"{"Responses":[{},null]}"#, false), (#"{"Responses":[{},{"Item":{}}]}"#, true),
    ])
  func emptiness(json: String, hasItem: Bool) {
    #expect(Array(json.utf8).withUnsafeBufferPointer(AnswerReading.hasItem) == hasItem)
  }
}
