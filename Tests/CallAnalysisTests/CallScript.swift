import Items
import NIOHTTP1

@testable import CallAnalysis

/// Calls on made-up time, read as the endpoint reads them.
struct CallScript {
  enum Reply {
    case ok(String)
    case error(String)
    /// An error that a rule has caused.
    case injected(String)
    case lost

    static let done: Reply = .ok("{}")
    static let refused: Reply = .error("ConditionalCheckFailedException")
    static let throttled: Reply = .error("ThrottlingException")
  }

  static let table: String = """
    {"KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],"Replicas":[{}],
     "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},{"AttributeName":"city","AttributeType":"S"},
       {"AttributeName":"shop","AttributeType":"S"},{"AttributeName":"due","AttributeType":"S"}],
     "GlobalSecondaryIndexes":[
       {"IndexName":"ByCity","KeySchema":[{"AttributeName":"city","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}},
       {"IndexName":"Sparse","Projection":{"ProjectionType":"ALL"},
        "KeySchema":[{"AttributeName":"shop","KeyType":"HASH"},{"AttributeName":"due","KeyType":"RANGE"}]}]}
    """
  static let key: String = #""Key":{"pk":{"S":"a"}}"#

  var calls: [RecordedCall] = []
  var data = DataRecord()
  var faults: [KnownFault] = []
  var region = "here"
  var now: Double = 0
  private let known: KnownTable? = KnownTable(JSONValue(body: Array(table.utf8)))

  var all: [ApplicationFinding] { FindingList(RecordedRun(calls).findings).all }
  var findings: [ApplicationFinding] { all.filter { !$0.isDoubtful } }
  var kinds: [FindingKind] { findings.map(\.kind) }

  /// - Parameter headers: by default, those of a new call of an SDK.
  mutating func call(
    _ operation: String, _ members: String = key, _ reply: Reply = .done, after pause: Double = 0.001,
    headers: HTTPHeaders? = nil
  ) {
    var request: ProxiedRequest = .own(.POST, "/", body: Array(#"{"TableName":"Orders",\#(members)}"#.utf8))
    request.head.headers = headers ?? ["amz-sdk-invocation-id": "call \(calls.count)"]
    request.head.headers.add(name: "x-amz-target", value: "DynamoDB_20120810.\(operation)")
    guard var seen = SeenCall(request, region: region, at: now + pause), let known, seen.request != .null else {
      fatalError("The script has a malformed call.")
    }
    seen.end(Self.result(reply), coordinators: ["c1"], wasGivenUp: false)
    now += pause + 0.001
    seen.toSeconds = now
    calls.append(RecordedCall(seen, ["Orders": known], showsKeys: false))
    data.add(seen, calls[calls.count - 1], ["Orders": known])
  }

  /// A read that is throttled before each pause, and then succeeds.
  mutating func retry(_ pauses: [Double], headers: HTTPHeaders? = nil) {
    let key: String = #""Key":{"pk":{"S":"\#(calls.count)"}}"#
    for (place, pause) in ([0] + pauses).enumerated() {
      call("GetItem", key, place == pauses.count ? .done : .throttled, after: pause, headers: headers)
    }
  }

  mutating func batch(_ keys: Range<Int>, leaving left: Range<Int> = 0..<0, headers: HTTPHeaders? = nil) {
    func items(_ keys: Range<Int>) -> String {
      let puts: [String] = keys.map { #"{"PutRequest":{"Item":{"pk":{"S":"\#($0)"}}}}"# }
      return #"{"Orders":[\#(puts.joined(separator: ","))]}"#
    }
    call(
      "BatchWriteItem", #""RequestItems":\#(items(keys))"#, .ok(#"{"UnprocessedItems":\#(items(left))}"#),
      headers: headers)
  }

  private static func result(_ reply: Reply) -> UpstreamResult {
    func answer(_ status: HTTPResponseStatus, _ body: String, _ headers: HTTPHeaders = [:]) -> UpstreamResult {
      .answered(
        ProxiedAnswer(
          head: HTTPResponseHead(version: .http1_1, status: status, headers: headers), body: Array(body.utf8)))
    }
    switch reply {
    case .ok(let body): return answer(.ok, body)
    case .error(let type): return answer(.badRequest, "{\"__type\":\"x#\(type)\"}")
    case .injected(let type):
      return answer(.badRequest, "{\"__type\":\"x#\(type)\"}", ["x-gantry-injected": "\(type); rule=1"])
    case .lost: return .broken
    }
  }
}
