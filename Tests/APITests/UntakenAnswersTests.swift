import Environment
import NIOCore
import NIOEmbedded
import Testing

@testable import HTTPServer

@Suite struct UntakenAnswersTests {
  @Test func aSlowClientIsNotASilentOne() throws {
    let channel = EmbeddedChannel()
    defer { _ = try? channel.finish() }
    func second(_ number: UInt64) -> Instant { .zero + .seconds(number) }
    channel.write(ByteBuffer(repeating: 0, count: 100), promise: nil)
    channel.isWritable = false
    var answers = UntakenAnswers()
    answers.changed(channel, second(1))
    for now in 2...5 as ClosedRange<UInt64> { answers.look(channel, second(now)) }
    #expect(answers.since == second(2), "nothing has gone since the first look")
    channel.flush()
    answers.look(channel, second(6))
    #expect(answers.since == second(6))
    channel.isWritable = true
    answers.changed(channel, second(7))
    #expect(answers.since == nil)
  }
}
