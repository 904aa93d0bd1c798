import Catalog
import Coordinator
import Environment
import Items
import Messages
import Testing

@testable import DataAPI
@testable import HTTPServer
@testable import Runtime

/// The general way of a request is the model of the short one.
@Suite struct PlainCallTests {
  private static let tables: [String] =
    [#""pair""#, #""single""#, #""single""#, #""absent""#, #""a""#, "null", "1"]
    + [#""arn:aws:dynamodb:eu-central-1:000000000000:table/single""#]
  private static let attributes: [String] = [
    #"{"PK":{"S":"a"}}"#, #"{"PK":{"S":"a"}}"#, #"{"SK":{"N":"1"},"PK":{"S":"a"}}"#, #"{"PK":{"S":""}}"#, "{}", "null",
    #"{"PK":{"N":"1"}}"#, #"{"PK":{"S":"a"},"SK":{"N":"1"},"colour":{"N":"1"}}"#, #"{"PK":{"S":"a"},"":{"S":"b"}}"#,
    #"{"PK":{"S":"a"},"n":{"N":"x"}}"#, #"{"PK":{"S":"a"},"s":{"SS":[]}}"#, "[",
    #"{"PK":{"S":"\#(String(repeating: "k", count: 2_049))"}}"#,
  ]
  private static let others: [String] = [
    #""ConsistentRead":true"#, #""ConsistentRead":null"#, #""Unknown":[1]"#, #""ReturnValues":"ALL_NEW""#,
    #""ReturnConsumedCapacity":"TOTAL""#, #""ConditionExpression":"attribute_not_exists(PK)""#,
    #""ProjectionExpression":"v""#, #""Expected":{"PK":{"Exists":false}}"#, #""Key":{"PK":{"S":"b"}}"#,
    #""Item":{"PK":{"S":"b"}}"#, #""ExpressionAttributeNames":{}"#,
  ]
  private static let failures: [CallFailure] = [.outcomeUnknown, .overloaded, .conflict, .invalid("no"), .unknownTable]

  /// What the client gets, and what the shards were asked.
  private func serve(_ requests: [(operation: String, body: String)], failure: CallFailure?, isPlain: Bool) throws
    -> (answers: String, calls: [String])
  {
    let found = try item(#"{"PK":{"S":"a"},"v":{"N":"7"}}"#)
    let target = CannedTarget(.sample()) { call in
      if case .refreshCatalog = call { return .refreshed }
      if let failure { return .failed(failure) }
      if case .get(_, let consistent, _) = call { return .item(consistent ? nil : found) }
      return .written(WriteAnswer(oldBytes: 0, newBytes: 1))
    }
    return (try exchange(requests, with: target, isPlain: isPlain), target.calls.map { "\($0)" })
  }

  private func exchange(_ requests: [(operation: String, body: String)], with target: CannedTarget, isPlain: Bool)
    throws -> String
  {
    let service = Service(
      target: target, controlPlane: ControlDispatcher(), clock: ManualClock(), region: "eu-central-1",
      metrics: unreadMetrics
    ) { $0() }
    let connection = try EmbeddedConnection(other: Dispatcher(service: service, requestID: { [] }))
    // A connection's first request always takes the general way. So does one that names its coding.
    let texts = ([("Nothing", "{}")] + requests).map { (operation: String, body: String) in
      "POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: DynamoDB_20120810.\(operation)\r\n"
        + (isPlain ? "" : "Content-Encoding: identity\r\n") + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)"
    }
    var bytes = try connection.exchange(Array(texts.joined().utf8))
    target.drain()
    bytes += try connection.output()
    #expect(try connection.end())
    // Request ids depend on the order in which the answers were made.
    let lines = bytes.split(separator: 10, omittingEmptySubsequences: false).map { String(decoding: $0, as: UTF8.self) }
    return lines.filter { !$0.hasPrefix("x-amzn-requestid") }.joined(separator: "\n")
  }

  @Test func bothWaysAskAndAnswerTheSame() throws {
    var random = SeededRandom(seed: 1)
    var successes = 0
    for round in 0..<400 {
      let requests = (0..<3).map { _ in
        let (operation, member) = random.chance(1, in: 2) ? ("GetItem", "Key") : ("PutItem", "Item")
        var members = [#""TableName":"# + Self.tables[random.index(Self.tables.count)]]
        members.append(#""\#(member)":"# + Self.attributes[random.index(Self.attributes.count)])
        if random.chance(1, in: 3) { members.append(Self.others[random.index(Self.others.count)]) }
        return (operation, "{\(members.joined(separator: ","))}")
      }
      let failure = random.chance(1, in: 4) ? Self.failures[random.index(Self.failures.count)] : nil
      let plain = try serve(requests, failure: failure, isPlain: true)
      let model = try serve(requests, failure: failure, isPlain: false)
      #expect(plain.answers == model.answers, "round \(round)")
      // The short way asks once more for a table that no shard serves.
      if failure != .unknownTable { #expect(plain.calls == model.calls, "round \(round)") }
      if plain.answers.firstRange(of: "HTTP/1.1 200") != nil { successes += 1 }
    }
    #expect(successes > 50)
  }

  @Test func aTableThatWasMadeAnewGetsThePut() throws {
    var isKnown = false
    let target = CannedTarget(.sample()) { call in
      guard case .refreshCatalog = call else {
        return isKnown ? .written(WriteAnswer(oldBytes: 0, newBytes: 1)) : .failed(.unknownTable)
      }
      isKnown = true
      return .refreshed
    }
    let put = ("PutItem", #"{"TableName":"single","Item":{"PK":{"S":"a"}}}"#)
    #expect(try exchange([put], with: target, isPlain: true).hasSuffix("\r\n\r\n{}"))
    #expect(target.calls.count == 3)
  }

  @Test(arguments: [
    ("", true), ("Content-Type: application/x-amz-json-1.0\r\n", true), ("Content-Type: text/plain\r\n", false),
    ("Content-Encoding: gzip\r\n", false), ("x-amz-target: b\r\n", false),
  ]) func onlyAUsualHeadNamesItsTarget(line: String, isUsual: Bool) throws {
    var parser = PlainHeadParser(HTTPLimits())
    let head = Array("POST / HTTP/1.1\r\nHost: h\r\nX-Amz-Target: a\r\n\(line)Content-Length: 0\r\n\r\n".utf8)
    let plain = head.withUnsafeBytes { parser.parse($0) }
    #expect(try #require(plain).target == (isUsual ? "a" : nil))
  }
}
