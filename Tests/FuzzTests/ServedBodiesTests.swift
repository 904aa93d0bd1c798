import Environment
import NIOCore
import NIOHTTP1
import Testing

@testable import DataAPI
@testable import HTTPServer

struct ServedBodiesTests {
  @Test func compressedBodiesCountWithTheirFullSizeUntilTheyAreAnswered() throws {
    var limits: HTTPLimits = HTTPLimits()
    limits.bodyBytesServedMax = 50_000
    let api: ModelAPI = ModelAPI()
    api.dispatcher.service.bodies = ServedBodies(limits)
    let dispatcher: Dispatcher = Dispatcher(service: api.dispatcher.service, requestID: { [] })
    let head: HTTPRequestHead = HTTPRequestHead(
      version: .http1_1, method: .POST, uri: "/",
      headers: ["x-amz-target": "DynamoDB_20120810.ListTables", "content-encoding": "gzip"])
    let body: [UInt8] = ContentCoding.gzip.pack(Array("{}".utf8) + [UInt8](repeating: 32, count: 20_000))
    let request: ReceivedRequest = ReceivedRequest(head: head, body: ByteBuffer(bytes: body), receivedAt: .zero)
    for _ in 1...2 {
      var throttled: [Bool] = []
      for _ in 1...3 { dispatcher.respond(to: request) { throttled.append($0.body.asText.contains("Throttling")) } }
      try api.shards.answerAll()
      #expect(throttled == [true, false, false])
    }
  }
}
