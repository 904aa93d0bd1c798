import Client
import Load
import NIOCore
import Testing

@testable import Comparison

private let nowhere = Endpoint(host: "127.0.0.1", port: 1)
private let key: [UInt8] = Array("k".utf8)

extension WireSession {
  fileprivate func sent() -> ByteBuffer {
    var bytes = ByteBuffer()
    #expect(produce(into: &bytes))
    return bytes
  }

  /// The answers to bytes that arrive in pieces of a size, each as `slot failure` or `slot body`.
  fileprivate func answers(to bytes: ByteBuffer, pieceBytes: Int = .max) -> [String] {
    var (rest, answers): (ByteBuffer, [SlotAnswer]) = (bytes, [])
    while rest.readableBytes > 0, let piece = rest.readSlice(length: min(pieceBytes, rest.readableBytes)) {
      #expect(receive(piece, answers: &answers))
    }
    return answers.map { "\($0.slot) \($0.answer.failure?.type ?? String(buffer: $0.answer.body))" }
  }

  fileprivate func takes(_ bytes: ByteBuffer) -> Bool {
    var answers: [SlotAnswer] = []
    return receive(bytes, answers: &answers)
  }
}

@Suite struct ZooKeeperSessionTests {
  private func replies(timeoutMs: Int32 = 40_000, _ replies: [(xid: Int32, error: Int32, body: [UInt8])]) -> ByteBuffer
  {
    var bytes = ByteBuffer()
    for field in [16, 0, timeoutMs] { bytes.writeInteger(field) }
    bytes.writeInteger(Int64(7))
    for reply in replies {
      for field in [Int32(16 + reply.body.count), reply.xid] { bytes.writeInteger(field) }
      bytes.writeInteger(Int64(1))
      bytes.writeInteger(reply.error)
      bytes.writeBytes(reply.body)
    }
    return bytes
  }

  @Test func aStrongReadLeavesRightBehindItsSync() {
    let session = ZooKeeperSession(slots: 1, endpoint: nowhere)
    #expect(session.sent().readableBytes == 4 + 45)
    session.submit(ZooKeeperCalls.syncAndGet(key), slot: 0)
    let sync: [UInt8] = [0, 0, 0, 13, 0, 0, 0, 1, 0, 0, 0, 9, 0, 0, 0, 1, 0x2F]
    let read: [UInt8] = [0, 0, 0, 15, 0, 0, 0, 2, 0, 0, 0, 4, 0, 0, 0, 2, 0x2F, 0x6B, 0]
    #expect(Array(session.sent().readableBytesView) == sync + read)
  }

  @Test(arguments: [1, 2, 7, 1_000]) func eachCallHasOneAnswerHoweverTheBytesAreSplit(pieceBytes: Int) {
    let session = ZooKeeperSession(slots: 4, endpoint: nowhere)
    session.submit(ZooKeeperCalls.syncAndGet(key), slot: 0)
    session.submit(ZooKeeperCalls.syncAndGet(key), slot: 1)
    session.submit(ZooKeeperCalls.get(key), slot: 2)
    session.submit(ZooKeeperCalls.createAll([KeyedValue(key: key, value: key)]), slot: 3)
    let bytes: ByteBuffer = replies([
      (1, 0, []), (2, 0, key), (3, -4, []), (4, 0, key), (5, -101, []), (6, 0, [255, 255, 255, 255]),
    ])
    let answers: [String] = session.answers(to: bytes, pieceBytes: pieceBytes)
    #expect(answers == ["0 k", "1 zookeeper-4", "2 missing", "3 rolled back"])
  }

  @Test func theAnswerOfACancelledCallIsNotTakenForTheNext() {
    let session = ZooKeeperSession(slots: 1, endpoint: nowhere)
    session.submit(ZooKeeperCalls.get(key), slot: 0)
    session.cancel(slot: 0)
    session.submit(ZooKeeperCalls.get(key), slot: 0)
    #expect(session.answers(to: replies([(1, -101, []), (2, 0, key)])) == ["0 k"])
  }

  @Test func aRefusedSessionOrAnotherProtocolEndsTheConnection() {
    #expect(!ZooKeeperSession(slots: 1, endpoint: nowhere).takes(replies(timeoutMs: 0, [])))
    #expect(!ZooKeeperSession(slots: 1, endpoint: nowhere).takes(ByteBuffer(string: "HTTP/1.1 400")))
  }
}

@Suite struct NATSSessionTests {
  private func message(_ subject: String, headers: String? = nil, _ body: String) -> String {
    guard let headers else { return "MSG \(subject) 1 \(body.utf8.count)\r\n\(body)\r\n" }
    return "HMSG \(subject) 1 \(headers.utf8.count) \(headers.utf8.count + body.utf8.count)\r\n\(headers)\(body)\r\n"
  }

  @Test func aPutIsARequestToItsKeyAndAPingIsAnswered() {
    let session = NATSSession(slots: 1, endpoint: nowhere)
    _ = session.sent()
    session.submit(NATSCalls.put(key, Array("abc".utf8)), slot: 0)
    #expect(session.answers(to: ByteBuffer(string: "INFO {}\r\nPING\r\n")).isEmpty)
    #expect(String(buffer: session.sent()) == "PUB $KV.compare.k \(session.inbox)0 3\r\nabc\r\nPONG\r\n")
  }

  @Test(arguments: [1, 2, 7, 1_000]) func eachCallHasOneAnswerHoweverTheBytesAreSplit(pieceBytes: Int) {
    let session = NATSSession(slots: 5, endpoint: nowhere)
    for slot in 0..<5 { session.submit(NATSCalls.directGet(key), slot: slot) }
    let messages: [String] = [
      message(session.inbox + "6", headers: "NATS/1.0\r\nNats-Stream: s\r\n\r\n", "two\r\nlines"),
      message(session.inbox + "0", #"{"seq":1}"#),
      message(session.inbox + "12", headers: "NATS/1.0 404 Message Not Found\r\n\r\n", ""),
      message(session.inbox + "18", headers: "NATS/1.0 503\r\n\r\n", ""),
      message(session.inbox + "24", #"{"type":"io.nats.jetstream.api.v1.stream_msg_get_response","error":{}}"#),
    ]
    let answers: [String] = session.answers(to: ByteBuffer(string: messages.joined()), pieceBytes: pieceBytes)
    #expect(answers == ["1 two\r\nlines", #"0 {"seq":1}"#, "2 missing", "3 nats503", "4 refused"])
  }

  @Test func theAnswerOfACancelledCallIsNotTakenForTheNext() {
    let session = NATSSession(slots: 1, endpoint: nowhere)
    session.submit(NATSCalls.directGet(key), slot: 0)
    session.cancel(slot: 0)
    session.submit(NATSCalls.directGet(key), slot: 0)
    let text: String = message(session.inbox + "0", "old") + message(session.inbox + "1", "new")
    #expect(session.answers(to: ByteBuffer(string: text)) == ["0 new"])
  }

  @Test(arguments: ["-ERR 'Slow Consumer'\r\n", "MSG a.1 1 -5\r\n", "HMSG a.1 1 9 3\r\n", "\n"])
  func anErrorOrABadLineEndsTheConnection(line: String) {
    #expect(!NATSSession(slots: 1, endpoint: nowhere).takes(ByteBuffer(string: line)))
  }
}

@Suite struct DynamoSessionTests {
  private func answer(_ status: Int, _ body: String) -> String {
    "HTTP/1.1 \(status) X\r\nserver: Gantry\r\ncontent-length: \(body.utf8.count)\r\nx: 1\r\n\r\n\(body)"
  }

  @Test(arguments: [1, 7, 1_000]) func answersBelongToTheRequestsInOrder(pieceBytes: Int) {
    let session = DynamoSession(slots: 4, endpoint: nowhere)
    for (slot, method) in [(2, "PutItem"), (0, "PutItem"), (3, "GetItem"), (1, "PutItem")] {
      session.submit(WireCall(method, body: key), slot: slot)
    }
    #expect(String(buffer: session.sent()).hasSuffix("DynamoDB_20120810.PutItem\r\nContent-Length: 1\r\n\r\nk"))
    session.cancel(slot: 0)
    let bytes = ByteBuffer(string: answer(200, "{}") + answer(200, "{}") + answer(200, "{}") + answer(503, "no"))
    #expect(session.answers(to: bytes, pieceBytes: pieceBytes) == ["2 {}", "3 missing", "1 HTTP503"])
    #expect(!session.takes(ByteBuffer(string: answer(200, "{}"))))
  }
}

@Suite struct SDKHeadTests {
  @Test func theSignatureAndTheInvocationChangeWithEachRequest() {
    var head = SDKHead(endpoint: nowhere)
    let lines = (0..<2).map { _ in
      var bytes = ByteBuffer()
      head.write(operation: "GetItem", bodyBytes: 1, into: &bytes)
      return String(buffer: bytes).split(separator: "\r\n").filter { !$0.hasPrefix("X-Amz-Date") }
    }
    let changed = lines[0].filter { !lines[1].contains($0) }.map { $0.prefix { $0 != ":" } }
    #expect(changed == ["Authorization", "amz-sdk-invocation-id"])
  }
}

@Suite struct MongoSessionTests {
  @Test(arguments: [1, 7, 1_000]) func anAnswerWithOKMayBeAFailure(pieceBytes: Int) {
    let session = MongoSession(slots: 4, endpoint: nowhere)
    var bytes = ByteBuffer()
    for (slot, name) in ["n", "n", "cursor", "writeConcernError"].enumerated() {
      session.submit(MongoCalls.replace(key, key), slot: slot)
      let body = BSONWriter.document {
        $0.integer(name, 0)
        $0.integer("ok", 1)
      }
      for field in [21 + body.count, 9, slot + 1, 2_013, 0] { bytes.writeInteger(UInt32(field), endianness: .little) }
      bytes.writeBytes([0] + body)
    }
    session.cancel(slot: 0)
    #expect(session.answers(to: bytes, pieceBytes: pieceBytes) == ["1 missing", "2 missing", "3 writeConcernError"])
    #expect(!session.takes(ByteBuffer(repeating: 0, count: 4)))
  }
}
