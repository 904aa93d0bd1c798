import Environment
import Glibc
import NIOCore
import NIOPosix
import Testing

@testable import HTTPServer

@Suite struct AnswerOutputTests {
  private final class Anchor: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
  }

  /// Each round sends more than the socket holds before the client reads.
  @Test func nothingOvertakesWhatAFullSocketDidNotTake() throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    defer { try? group.syncShutdownGracefully() }
    var ends: [Int32] = [0, 0]
    try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends) == 0)
    let (server, client) = (ends[0], ends[1])
    defer { close(client) }
    var patience = timeval(tv_sec: 120, tv_usec: 0)
    setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, socklen_t(MemoryLayout<timeval>.size))
    let channel = try ClientBootstrap(group: group).channelOption(.socketOption(.so_sndbuf), value: 2_048)
      .withConnectedSocket(server).wait()
    let loop = channel.eventLoop
    let bound = try loop.submit {
      let anchor = Anchor()
      try channel.pipeline.syncOperations.addHandler(anchor)
      let context = try channel.pipeline.syncOperations.context(handler: anchor)
      return NIOLoopBound((output: AnswerOutput(socket: server), context: context), eventLoop: loop)
    }.wait()
    var random = SeededRandom(seed: 1)
    for _ in 0..<20 {
      let answers = (0..<40).map { [UInt8](repeating: UInt8($0), count: 1 + random.index(3_500)) }
      try loop.submit {
        let (output, context) = bound.value
        #expect(output.isDirect)
        for answer in answers {
          if output.hasRoom(forBody: answer.count) {
            output.gathered.writeBytes(answer)
          } else {
            output.write(ByteBuffer(bytes: answer), context)
          }
          if answer.count % 3 != 0 { output.flush(context) }
        }
        output.flush(context)
        #expect(!output.isDirect)
      }.wait()
      let sent = answers.reduce([], +)
      var received = [UInt8](repeating: 255, count: sent.count)
      var count = 0
      while count < sent.count {
        let got = received.withUnsafeMutableBytes { recv(client, $0.baseAddress! + count, sent.count - count, 0) }
        try #require(got > 0 || got < 0 && errno == EINTR)
        count += max(got, 0)
      }
      #expect(received == sent)
    }
  }
}
