import CallAnalysis
import Client
import OS
import Testing

@testable import Exploring

struct ServiceRequestTests {
  @Test func aRequestGetsTheCookiesAndValuesOfEarlierResponses() throws {
    var memory = ClientMemory()
    let cookies = ["id=a=1; Path=/", "old=1", "old=; Max-Age=0"].map { (name: "Set-Cookie", value: $0) }
    memory.keep(headers: cookies, body: Array(#"{"carts": [{"id": "A#1", "n": 2}]}"#.utf8), of: 1)
    let message = try memory.message(for: ServiceRequest(#"PUT /é/{{1.carts.0.id}} {"n": {{1.carts.0.n}}}"#))
    #expect(message.path == "/%C3%A9/A%231")
    #expect(message.body == Array(#"{"n": 2}"#.utf8))
    #expect(message.headers.map(\.value) == ["application/json", "id=a=1", "close"])
    #expect(throws: CommandError.self) { try memory.message(for: ServiceRequest("GET /{{1.id}}")) }
  }

  @Test(arguments: [(#"{"t": "{{1.t}}"}"#, #"{"t": "a+\"&"}"#), ("t={{1.t}}", #"t=a%2B"%26"#)])
  func aValueStaysTextInABody(body: String, sent: String) throws {
    var memory = ClientMemory()
    memory.keep(headers: [], body: Array(#"{"t": "a+\"&"}"#.utf8), of: 1)
    #expect(try memory.message(for: ServiceRequest("POST / \(body)")).body == Array(sent.utf8))
  }

  @Test func headersAndRequestsMayComeFromFiles() throws {
    let path = "/tmp/gantry-request-\(UInt64.random(in: .min ... .max))"
    #expect(throws: CommandError.self) { try ServicePlan(address: "5000", requests: ["@\(path)"], headers: []) }
    defer { try? Files.removeTree(path) }
    try Files.replace(path, with: "Token: a\r\nShop: b\n")
    var plan = try ServicePlan(address: "5000", requests: ["GET /"], headers: ["@\(path)"])
    #expect(plan.requests[0].headers.map(\.value) == ["a", "b"])
    try Files.replace(path, with: "POST /login password=c\n")
    plan = try ServicePlan(address: "5000", requests: ["@\(path)"], headers: [])
    #expect(plan.requests[0].body == "password=c")
  }

  @Test func aCommonHeaderWaitsForTheResponseThatItUses() throws {
    let plan = try ServicePlan(address: "5000", requests: ["POST /login", "GET /"], headers: ["Token: {{1.token}}"])
    #expect(plan.requests.map(\.headers.count) == [0, 1])
  }

  @Test(arguments: ["{{0.id}}", "{{2.id}}"])
  func aPlaceholderMustNameAnEarlierRequest(text: String) {
    #expect(throws: CommandError.self) {
      try ServicePlan(address: "5000", requests: ["GET /", "GET /"], headers: ["Id: \(text)"])
    }
  }

  @Test func ownHeadersReplaceTheCommonOnes() throws {
    let request = try ServiceRequest(
      "POST /\nuser: b\ncontent-type: text/csv\n\n1\n2", headers: ["User: a", "Shop: x"])
    #expect(request.headers.map(\.value) == ["x", "b", "text/csv"])
    #expect(request.body == "1\n2")
  }

  @Test(arguments: ["", "/cart", "GET cart", "POST /\n{}", "GET /\nHost: a"])
  func aMalformedRequestIsRefused(text: String) {
    #expect(throws: CommandError.self) { try ServiceRequest(text) }
  }

  @Test func requestsMeetUnlessOneNeedsTheOthersResponse() throws {
    let plan = try ServicePlan(address: "5000", requests: ["PUT /", "PUT /{{1.id}}/a", "PUT /{{1.id}}/b"], headers: [])
    #expect(plan.works.map(\.requests) == [[1], [2], [3], [2, 3], [3, 2]])
  }

  @Test(arguments: ["request.2", "request.3,request.2,interleaved@PutItem.1", "redelivered@Deliver.1"])
  func aCaseKeepsItsName(name: String) { #expect(FailureCase(name)?.description == name) }
}

struct CallPauseTests {
  @Test(arguments: [(0, 25), (1, 325), (Int.max, 1_550)])
  func aServiceGetsTimeForTheCallsAfterItsResponse(expected: Int, endMs: Int) {
    let start = ContinuousClock.now
    var pause = CallPause(expecting: expected, after: (5, 5), at: start)
    let end = stride(from: 25, to: 5_000, by: 25).first { (ms: Int) -> Bool in
      pause.hasCome((ms < 200 ? 5 : 6, ms < 300 ? 5 : 6), at: start + .milliseconds(ms))
    }
    #expect(end == endMs)
  }
}

struct OutputPipeTests {
  @Test func onlyTheEndOfALongOutputIsKept() throws {
    let pipe = try OutputPipe(in: "/tmp", bytesMax: 4)
    try Files.write([UInt8](repeating: 120, count: 3 << 20) + Array("end".utf8), to: pipe.writer, "a pipe")
    #expect(pipe.take() == "[…]xend")
    #expect(pipe.take() == "")
  }
}

struct OrderJudgeTests {
  /// Request 1 reads. Request 2 reads and writes. Request 1 writes, or reports a conflict.
  private func race(second: RunScript.Attributes, first: RunScript.Attributes?) -> RunScript {
    var script = RunScript("request.1,request.2,interleaved@PutItem.2")
    script.get("cart")
    script.get("cart")
    script.amend { $0.process = 1 }
    script.write("cart", second)
    script.amend { $0.process = 1 }
    if let first { script.write("cart", first) } else { script.refuse("cart") }
    script.exit(first == nil ? 409 : 0)
    script.exit(0)
    return script
  }

  /// - Parameter writes: nil for a request that is refused.
  private func serial(_ requests: [Int], _ writes: RunScript.Attributes?...) -> Baseline {
    var script = RunScript()
    script.record.failures.work.requests = requests
    for write in writes {
      script.get("cart")
      if let write { script.write("cart", write) }
      script.exit(write == nil ? 409 : 0)
    }
    return Baseline([script.record, script.record], ignoring: [])
  }

  @Test func anOverwrittenChangeFitsNeitherOrder() {
    let run = race(second: ["ink": 1], first: ["pen": 1])
    #expect(run.verdicts(serial([1, 2], ["pen": 1], ["pen": 1, "ink": 1])) == ["lost-update"])
    #expect(run.verdicts(serial([2, 1], ["ink": 1], ["pen": 1, "ink": 1])) == ["lost-update"])
  }

  @Test func theLastWriterMayWinIfItDoesSoInTurn() {
    #expect(race(second: ["ink": 1], first: ["pen": 1]).verdicts(serial([2, 1], ["ink": 1], ["pen": 1])).isEmpty)
  }

  @Test func requestsThatExcludeEachOtherMustNotBothSucceed() {
    #expect(
      race(second: ["sold": 1], first: ["sold": 1]).verdicts(serial([1, 2], ["sold": 1], nil)) == ["lost-update"])
  }

  @Test func aRequestMayReportAConflict() {
    #expect(race(second: ["ink": 1], first: nil).verdicts(serial([2, 1], ["ink": 1], ["pen": 1, "ink": 1])).isEmpty)
  }
}

struct HandlerJudgeTests {
  private let baseline = RunScript.baseline {
    $0.deliver(succeeds: true)
    $0.write("total", ["n": 5])
  }

  private func redelivery(total: Int, _ outcomes: Bool?...) -> RunScript {
    var script = RunScript("redelivered@Deliver.1")
    script.deliver(succeeds: true)
    script.write("total", ["n": 5])
    for outcome in outcomes { script.deliver(succeeds: outcome) }
    script.write("total", ["n": total])
    script.exit(0)
    return script
  }

  @Test func aRepeatMustChangeNothing() {
    #expect(redelivery(total: 10, true).verdicts(baseline) == ["applied-twice"])
    #expect(redelivery(total: 5, false, true).verdicts(baseline).isEmpty)
  }

  @Test func aHandlerThatFailsAtEachRepeatBlocksItsShard() {
    #expect(redelivery(total: 5, false, false).verdicts(baseline) == ["never-ended"])
  }

  @Test func aHandlerIsToldHowToGetARecordAgain() {
    let run = baseline.record
    let finding = ExploreFinding(Flaw(.writeGivenUp, ""), in: run, baseline, ExplorePlan(command: ["handler"]))
    #expect(finding.text.advice.contains("--report-batch-item-failures"))
  }

  @Test func aRepeatThatWasCutOffDoesNotHold() {
    #expect(UnmetCase(redelivery(total: 5, nil).record, baseline) == .handlerStopped)
    #expect(UnmetCase(redelivery(total: 5, true).record, baseline) == nil)
  }
}

extension RunScript {
  fileprivate mutating func deliver(succeeds: Bool?) {
    let name = CallName(operation: HandlerCall.operation, number: record.attempts.count { $0.delivery != nil } + 1)
    var attempt = Attempt(call: name, kind: .stream, tables: ["feed"])
    attempt.delivery = HandlerCall(records: 2, hasSucceeded: succeeds)
    attempt.failure = record.failures.steps.first { $0.call == name }?.kind
    record.attempts.append(attempt)
  }
}
