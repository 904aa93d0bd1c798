internal import Client
internal import HL7
internal import NIOCore
internal import NIOPosix
package import Settings
internal import TLS

/// What a gateway said about one message.
package struct GatewayAnswer: Sendable {
  /// MSA-1.
  package let code: String
  package let controlID: String
  package let text: String

  package var isAccepted: Bool { code == "AA" || code == "CA" }

  package init(refusing reason: String) { (code, controlID, text) = ("AE", "", reason) }

  package init(_ frame: [UInt8]) throws {
    let bytes: [UInt8] = HL7Batch(frame).messages.first ?? []
    let message: HL7Message? = try? HL7Message(Array(String(decoding: bytes, as: UTF8.self).utf8), characterSet: .utf8)
    guard let status: HL7Segment = message?["MSA"], let code: String = status[1].text else {
      throw GatewayFailure("the answer is no HL7 acknowledgement")
    }
    (self.code, controlID, text) = (code, status[2].text ?? "", status[3].text ?? "")
  }
}

/// Sends messages over MLLP, one at a time. It connects when it has to.
package final class MLLPClient {
  private let address: HostPort
  private let tls: ClientTLS?
  private let timeout: TimeAmount
  private var connection: (channel: any Channel, frames: AsyncStream<[UInt8]>)?

  /// - Parameter authorities: a PEM file; nil: no TLS.
  package init(_ address: HostPort, authorities: String? = nil, timeoutSeconds: Int = 60) throws {
    self.address = address
    tls = try authorities.map { try ClientTLS(authorities: $0) }
    timeout = .seconds(Int64(timeoutSeconds))
  }

  deinit { connection?.channel.close(promise: nil) }

  package func send(_ message: [UInt8]) async throws -> GatewayAnswer {
    let (channel, frames): (any Channel, AsyncStream<[UInt8]>) = try await connected()
    let deadline: Scheduled<Void> = channel.eventLoop.scheduleTask(in: timeout) { channel.close(promise: nil) }
    defer { deadline.cancel() }
    channel.writeAndFlush(ByteBuffer(bytes: MLLPFramer.framed(message)), promise: nil)
    for await frame: [UInt8] in frames { return try GatewayAnswer(frame) }
    channel.close(promise: nil)
    connection = nil
    throw GatewayFailure("\(address) did not answer; see its log. It is safe to send the same messages again")
  }

  /// Repeats the message until there is an answer, as hospital systems do. A refused message is not repeated.
  package func deliver(_ message: [UInt8], failed: (any Error) -> Void) async throws -> GatewayAnswer {
    while true {
      do { return try await send(message) } catch { failed(error) }
      try await TaskTimer.sleep(for: SenderLimits.reconnectDelay)
    }
  }

  private func connected() async throws -> (any Channel, AsyncStream<[UInt8]>) {
    if let connection, connection.channel.isActive { return connection }
    connection = nil
    let (frames, receiver) = AsyncStream<[UInt8]>.makeStream(bufferingPolicy: .bufferingOldest(1))
    let patience: TimeAmount = .seconds(SenderLimits.connectTimeoutSeconds)
    let bootstrap: ClientBootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
    guard
      let channel: any Channel = try? await bootstrap.connectTimeout(patience)
        .connect(host: address.host, port: address.port).get()
    else { throw GatewayFailure("cannot connect to \(address); start a gateway there, or name another with --to") }
    connection = (channel, frames)
    channel.closeFuture.whenComplete { _ in receiver.finish() }
    if let tls {
      try await channel.eventLoop.flatSubmit { [address] in tls.connect(channel, to: address.host, timeout: patience) }
        .get()
    }
    try await channel.eventLoop.submit { try channel.pipeline.syncOperations.addHandler(AnswerFrames(receiver)) }.get()
    return (channel, frames)
  }
}

private final class AnswerFrames: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let receiver: AsyncStream<[UInt8]>.Continuation
  private var framer: MLLPFramer = MLLPFramer()

  init(_ receiver: AsyncStream<[UInt8]>.Continuation) { self.receiver = receiver }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    for case .frame(let bytes) in framer.take(Array(unwrapInboundIn(data).readableBytesView)) { receiver.yield(bytes) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
