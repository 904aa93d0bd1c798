import Testing

@testable import HTTPServer

/// A client that sends many requests at once and reads no answer.
@Suite struct AnswerPaceTests {
  private static let requests = 20

  private func checkPace(of connection: EmbeddedConnection, _ input: [UInt8]) throws {
    _ = try connection.exchange(input)
    #expect(connection.responder.held.count == 2, "nobody knows yet how large answers are")

    // Small answers: all others may be under way together.
    let first = connection.responder.held
    connection.responder.held = []
    for (reply, answer) in first { reply.send(answer) }
    #expect(try !connection.output().isEmpty)
    #expect(connection.responder.held.count == Self.requests - 2)

    for (reply, answer) in connection.responder.held { reply.send(answer) }
    _ = try connection.output()
    #expect(try connection.end())
  }

  @Test func pipelinedRequestsWaitForASmallAnswer() throws {
    let request = "GET /later HTTP/1.1\r\nHost: localhost\r\n\r\n"
    try checkPace(of: EmbeddedConnection(), Array(String(repeating: request, count: Self.requests).utf8))
  }

  @Test func streamsWaitForASmallAnswer() throws {
    let streams = (0..<Self.requests).flatMap { HTTP2Tests.head(UInt8(2 * $0 + 1), "/later", ends: true) }
    try checkPace(of: EmbeddedConnection(), HTTP2Tests.preface + HTTP2Tests.frame(4, 0, 0, []) + streams)
  }

  /// Clients that read nothing would fill memory together.
  @Test func longAnswersAreRefusedWhileTooMuchWaits() throws {
    func status(_ connection: EmbeddedConnection, _ path: String) throws -> String {
      let answer = try connection.exchange(Array("GET \(path) HTTP/1.1\r\nHost: localhost\r\n\r\n".utf8))
      return String(decoding: answer.prefix(12), as: UTF8.self)
    }
    let connection = try EmbeddedConnection()
    connection.load.add(answerBytes: HTTPLimits().answerBytesWaitingMax + 1)
    #expect(try status(connection, "/short") == "HTTP/1.1 200")
    #expect(try status(connection, "/long") == "HTTP/1.1 503")
    connection.load.add(answerBytes: -1)
    #expect(try status(connection, "/long") == "HTTP/1.1 200")
    #expect(try connection.end())
  }

  @Test func whatWaitsIsCountedOnceItIsLong() {
    let load = ServerLoad()
    var pace = AnswerPace(load)
    pace.holds(bytes: 60_000)
    #expect(load.answerBytesWaiting == 0)
    pace.holds(bytes: 60_000)
    #expect(load.answerBytesWaiting == 120_000)
    pace.sent(bytes: 20_000)
    #expect(load.answerBytesWaiting == 100_000)
    pace.end()
    pace.sent(bytes: 100_000)
    #expect(load.answerBytesWaiting == 0)
  }

  @Test func largeAnswersComeOneAfterAnother() {
    var pace = AnswerPace()
    pace.asked()
    pace.answered(bytes: 5 << 20)
    #expect(pace.mayAsk, "one may always be under way")
    pace.holds(bytes: 5 << 20)
    #expect(!pace.mayAsk)
    pace.sent(bytes: 5 << 20)
    pace.asked()
    #expect(!pace.mayAsk)
  }
}
