import Coordinator
import Environment
import Foundation
import Messages
import NIOCore
import NIOHTTP1
import NIOPosix
import OS
import Telemetry
import Testing

@testable import DataAPI
@testable import Runtime

@Suite struct SigningScopeTests {
  @Test(arguments: [
    (
      "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/eu-west-1/dynamodb/aws4_request, SignedHeaders=host, Signature=00",
      "eu-west-1"
    ),
    ("AWS4-HMAC-SHA256 Credential=a/b/20150830/us-east-1/dynamodb/aws4_request,SignedHeaders=host", "us-east-1"),
    ("AWS4-HMAC-SHA256 Credential=t[1, 2]/20150830/eu-west-1/dynamodb/aws4_request, SignedHeaders=host", "eu-west-1"),
    ("AWS4-HMAC-SHA256 Credential=local/20150830//dynamodb/aws4_request, SignedHeaders=host", nil),
    ("AWS4-HMAC-SHA256 Credential=local, SignedHeaders=host", nil), ("Bearer eu-west-1", nil), ("", nil),
  ])
  func theRegionIsTheThirdPartFromTheEndOfTheCredential(header: String, region: String?) {
    #expect(SigningScope.region(of: header).map(String.init) == region)
  }
}

@Suite(.serialized) struct RegionTests {
  /// Coordinators without nodes, one for each of the first `serving` regions.
  private struct Servers {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let ports: [Int]
    var registries: [MetricRegistry] = []
    private var servers: [EdgeServer] = []
    private var others: [OtherRegions] = []

    /// - Parameter first: the port of each region's first coordinator. By default nothing listens there.
    init(_ names: [String], serving: Int, first: Int = 1, callTimeoutMs: Int = 10_000) throws {
      let ports = try names.reduce(into: [Int]()) { ports, _ in ports.append(try Ports.pick(except: Set(ports))) }
      self.ports = ports
      let regions = zip(names, ports).map {
        OtherRegions.Region(name: $0, endpoints: ["127.0.0.1:\(first)", "127.0.0.1:\($1)"])
      }
      for (name, port) in zip(names, ports).prefix(serving) {
        var registry = MetricRegistry()
        let others = OtherRegions(own: name, regions: regions, callTimeoutMs: callTimeoutMs, registry: &registry) { _ in
        }
        let server = try EdgeServer.start(
          EdgeConfiguration(port: port, region: name), group: group, clock: ManualClock(), registry: &registry,
          controlPlane: ControlDispatcher(), regions: others
        ) { loop, _ in
          let coordinator = Coordinator(
            configuration: CoordinatorConfiguration(nodes: [NodeID(1)]), random: SeededRandom(seed: 1))
          return CoordinatorHost(coordinator: coordinator, eventLoop: loop, clock: ManualClock()) { _, _ in }
        }.wait()
        registries.append(registry)
        servers.append(server)
        self.others.append(others)
      }
    }

    func stop() async throws {
      for server in servers { try await server.shutDown().get() }
      for others in others { await others.shutDown() }
      try await group.shutdownGracefully()
    }

    /// The answer to an operation that needs no node and names its region. It is waited for on a thread of its own: what
    /// passes the request on needs those that tests share.
    func describeKey(_ port: Int, signedFor region: String?, target: String = "TrentService.DescribeKey") async throws
      -> String
    {
      try await withCheckedThrowingContinuation { continuation in
        Thread.detachNewThread {
          continuation.resume(with: Result { try self.describeKeyHere(port, signedFor: region, target: target) })
        }
      }
    }

    private func describeKeyHere(_ port: Int, signedFor region: String?, target: String) throws -> String {
      let client = try RawClient(port: port)
      let body = #"{"KeyId":"alias/aws/dynamodb"}"#
      let scope = region.map { "Authorization: AWS4-HMAC-SHA256 Credential=k/20150830/\($0)/kms/aws4_request\r\n" }
      client.send(
        "POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: \(target)\r\n\(scope ?? "")"
          + "Content-Type: application/x-amz-json-1.1\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)")
      return client.readAnswer()
    }
  }

  @Test func aRequestIsAnsweredByTheRegionThatItIsSignedFor() async throws {
    let servers = try Servers(["us-east-1", "eu-west-1"], serving: 2)
    func expect(_ region: String, at port: Int, signedFor signed: String?) async throws {
      let answer = try await servers.describeKey(port, signedFor: signed)
      #expect(answer.hasPrefix("HTTP/1.1 200 OK\r\n") && answer.contains("\r\nx-amz-crc32: "), "\(answer)")
      #expect(answer.contains("arn:aws:kms:\(region):"), "\(answer)")
    }
    for (port, own) in zip(servers.ports, ["us-east-1", "eu-west-1"]) {
      try await expect("us-east-1", at: port, signedFor: "us-east-1")
      try await expect("eu-west-1", at: port, signedFor: "eu-west-1")
      try await expect(own, at: port, signedFor: nil)
      // What nobody has goes to the first.
      try await expect("us-east-1", at: port, signedFor: "sa-east-1")
    }
    let sample = #"gantry_requests_passed_on_total{region="eu-west-1"} 1"#
    #expect(PrometheusText.text(servers.registries[0]).contains(sample))
    try await servers.stop()
  }

  /// Takes connections and answers no call, like a paused coordinator.
  private final class Paused: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer
    let answersProbes: Bool

    init(answersProbes: Bool) { self.answersProbes = answersProbes }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      guard answersProbes, String(buffer: unwrapInboundIn(data)).hasPrefix("GET") else { return }
      let answer = ByteBuffer(string: "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
      context.writeAndFlush(NIOAny(answer), promise: nil)
    }
  }

  /// The healthy coordinator refuses the write for its body, with 400.
  @Test(arguments: [
    (false, "TrentService.DescribeKey", "HTTP/1.1 200 "), (false, "DynamoDB_20120810.PutItem", "HTTP/1.1 400 "),
    (true, "TrentService.DescribeKey", "HTTP/1.1 200 "),
    (true, "DynamoDB_20120810.PutItem", "the request may or may not have taken effect"),
  ])
  func aPausedCoordinatorIsAvoidedButNoWriteIsSentTwice(pausesLate: Bool, target: String, expected: String)
    async throws
  {
    let paused = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { $0.pipeline.addHandler(Paused(answersProbes: pausesLate)) }
      .bind(host: "127.0.0.1", port: 0).get()
    let port = try #require(paused.localAddress?.port)
    let isLost = !expected.hasPrefix("HTTP")
    let servers = try Servers(
      ["us-east-1", "eu-west-1"], serving: 2, first: port, callTimeoutMs: isLost ? 2_000 : 10_000)
    let answer = try await servers.describeKey(servers.ports[0], signedFor: "eu-west-1", target: target)
    #expect(answer.contains(expected), "\(answer)")
    try await servers.stop()
    try await paused.close()
  }

  /// Answers a probe at once, and a call only when the time for calls is over.
  private final class Exhausted: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer
    static let callTimeoutMs = 1_000

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let request = String(buffer: unwrapInboundIn(data))
      let isProbe = request.hasPrefix("GET")
      guard isProbe || request.hasPrefix("POST") else { return }
      let answer = ByteBuffer(string: "HTTP/1.1 \(isProbe ? "200 OK" : "503 Busy")\r\nContent-Length: 4\r\n\r\nlate")
      let channel = context.channel
      context.eventLoop.scheduleTask(in: .milliseconds(isProbe ? 0 : Int64(Self.callTimeoutMs) + 50)) {
        channel.writeAndFlush(answer, promise: nil)
      }
    }
  }

  @Test func aWriteGetsTheAnswerOfARegionThatNeedsTheWholeTime() async throws {
    let exhausted = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { $0.pipeline.addHandler(Exhausted()) }.bind(host: "127.0.0.1", port: 0).get()
    let port = try #require(exhausted.localAddress?.port)
    let servers = try Servers(
      ["us-east-1", "eu-west-1"], serving: 1, first: port, callTimeoutMs: Exhausted.callTimeoutMs)
    let answer = try await servers.describeKey(
      servers.ports[0], signedFor: "eu-west-1", target: "DynamoDB_20120810.PutItem")
    #expect(answer.hasPrefix("HTTP/1.1 503 ") && answer.hasSuffix("late"), "\(answer)")
    try await servers.stop()
    try await exhausted.close()
  }

  @Test func aRegionThatCannotBeReachedHasDoneNothing() async throws {
    let servers = try Servers(["us-east-1", "eu-west-1"], serving: 1)
    let answer = try await servers.describeKey(servers.ports[0], signedFor: "eu-west-1")
    #expect(answer.hasPrefix("HTTP/1.1 503 ") && answer.contains("#ServiceUnavailable"), "\(answer)")
    #expect(answer.contains("No coordinator of the region eu-west-1 can be reached. The request had no effect"))
    try await servers.stop()
  }
}
