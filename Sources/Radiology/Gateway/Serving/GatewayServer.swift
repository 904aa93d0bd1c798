internal import Client
internal import Glibc
internal import HL7
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import OS
package import Records
internal import Senders
internal import Settings
internal import Synchronization
internal import TLS

/// Listens for MLLP. Each connection's messages are answered in order, one at a time.
///
/// It holds no state of its own, so the process may end at any moment.
package final class GatewayServer: Sendable {
  private typealias SenderChannel = NIOAsyncChannel<ByteBuffer, ByteBuffer>

  private let settings: GatewaySettings
  private let table: RecordTable
  private let desk: MessageDesk
  private let connections: Atomic<Int> = Atomic(0)
  private let reachesTable: Atomic<Bool> = Atomic(false)

  package init(_ settings: GatewaySettings, _ table: RecordTable, _ desk: MessageDesk) {
    (self.settings, self.table, self.desk) = (settings, table, desk)
  }

  package var isReady: Bool { reachesTable.load(ordering: .relaxed) }

  /// Returns only by throwing.
  package func run() async throws {
    let listener: NIOAsyncChannel<SenderChannel, Never> = try await bind()
    try await withThrowingDiscardingTaskGroup { group in
      group.addTask { try await self.watchTable() }
      group.addTask { try await self.flagEarlierReports() }
      group.addTask { try await self.accept(on: listener) }
    }
  }

  private func accept(on listener: NIOAsyncChannel<SenderChannel, Never>) async throws {
    try await listener.executeThenClose { accepted in
      try await withThrowingDiscardingTaskGroup { group in
        for try await channel: SenderChannel in accepted { group.addTask { await self.serve(channel) } }
      }
    }
  }

  private func checkedAddress() throws -> HostPort {
    guard let address: HostPort = HostPort(settings.listen) else {
      throw GatewayFailure("'listen' takes host:port, such as 127.0.0.1:2575, but is '\(settings.listen)'")
    }
    if address.isLoopback || settings.isProtected { return address }
    guard settings.insecureListen else {
      throw GatewayFailure(
        "other machines can reach \(address): set 'certificate', and 'clientAuthorities' or each sender's 'addresses', "
          + "in --config FILE; or pass --insecure-listen")
    }
    desk.logger.warning("the listener is not protected by TLS and a check of its senders")
    return address
  }

  private func bind() async throws -> NIOAsyncChannel<SenderChannel, Never> {
    let address: HostPort = try checkedAddress()
    let tls: ServerTLS? = try settings.certificate.map {
      try ServerTLS(
        certificate: $0, key: settings.key ?? $0, clientAuthorities: settings.clientAuthorities, logger: desk.logger)
    }
    do {
      let listener: NIOAsyncChannel<SenderChannel, Never> = try await Self.bind(address, tls, desk.logger)
      let bound: HostPort = HostPort(host: address.host, port: listener.channel.localAddress?.port ?? address.port)
      desk.logger.info("gateway listens", metadata: ["address": "\(bound)", "table": "\(table.name)"])
      return listener
    } catch {
      let isTaken: Bool = (error as? IOError)?.errnoCode == EADDRINUSE
      let reason: String = isTaken ? "another process has that port" : "\(error)"
      throw GatewayFailure("cannot listen on \(address): \(reason); choose another address with --listen")
    }
  }

  private static func bind(
    _ address: HostPort, _ tls: ServerTLS?, _ logger: Logger
  ) async throws -> NIOAsyncChannel<SenderChannel, Never> {
    try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelInitializer { (channel: any Channel) in
        // Running out of descriptors must not end the listener.
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(AcceptBackoffHandler(shouldForwardIOErrorCaught: false))
        }
      }
      // Senders stay connected for days without a message, so there is no time-out.
      .childChannelOption(.socketOption(.so_keepalive), value: 1)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .bind(host: address.host, port: address.port) { (channel: any Channel) in
        channel.eventLoop.makeCompletedFuture {
          if let tls { try install(tls, on: channel, logger) }
          return try SenderChannel(wrappingChannelSynchronously: channel)
        }
      }
  }

  /// A sender sees only that its connection has ended, so the log must name the cause.
  private static func install(_ tls: ServerTLS, on channel: any Channel, _ logger: Logger) throws {
    let address: String = channel.remoteAddress?.ipAddress ?? ""
    var watched: ServerTLS = tls
    watched.onFailure = {
      logger.warning(
        "a TLS handshake failed; check that the sender uses TLS, and the certificates of both sides",
        metadata: ["from": "\(address)"])
    }
    try watched.install(on: channel)
  }

  private func serve(_ connection: SenderChannel) async {
    let address: String = connection.channel.remoteAddress?.ipAddress ?? ""
    let refusal: String? = settings.checksUser ? LocalPeer(of: connection.channel).refusal : nil
    let count: Int = connections.add(1, ordering: .relaxed).newValue
    defer { connections.subtract(1, ordering: .relaxed) }
    do {
      try await connection.executeThenClose { inbound, _ in
        guard desk.admits(address) else { throw GatewayFailure("no sender has this address") }
        guard count <= GatewayLimits.connectionsMax else { throw GatewayFailure("there are too many connections") }
        var framer: MLLPFramer = MLLPFramer()
        for try await buffer: ByteBuffer in inbound {
          for event: MLLPFramer.Event in framer.take(Array(buffer.readableBytesView)) {
            try await answer(refusal.map { .foreign(reason: $0) } ?? event, from: address, on: connection.channel)
          }
        }
      }
    } catch {
      let level: Logger.Level = error is GatewayFailure ? .warning : .debug
      desk.logger.log(level: level, "a connection was closed", metadata: ["from": "\(address)", "reason": "\(error)"])
    }
  }

  /// Waits until the answer is written, so a sender that does not read is not read either.
  private func answer(_ event: MLLPFramer.Event, from address: String, on channel: any Channel) async throws {
    let answer: [UInt8] =
      switch event {
      case .frame(let bytes): try await desk.answer(frame: bytes, from: address)
      case .foreign(let reason): MessageDesk.refusal(reason)
      }
    try await channel.writeAndFlush(ByteBuffer(bytes: MLLPFramer.framed(answer))).get()
    if case .foreign(let reason) = event { throw GatewayFailure(reason) }
  }

  private func flagEarlierReports() async throws {
    while true {
      while !isReady { try await TaskTimer.sleep(for: GatewayLimits.retryDelay) }
      do {
        let count = try await EarlierReports.flag(in: table)
        if count > 0 {
          desk.logger.notice("reports of an earlier release were flagged", metadata: ["count": "\(count)"])
        }
        return
      } catch {
        desk.logger.warning("reports of an earlier release may lack their notice", metadata: ["reason": "\(error)"])
      }
      try await TaskTimer.sleep(for: GatewayLimits.rescanDelay)
    }
  }

  private func watchTable() async throws {
    var awaitsTable: Bool = settings.awaitsTable
    while true {
      do {
        try await table.check()
        awaitsTable = true
        reachesTable.store(true, ordering: .relaxed)
        await desk.recorder.continueWork()
      } catch {
        guard awaitsTable || (error as? CallError)?.isTransient == true else { throw error }
        reachesTable.store(false, ordering: .relaxed)
        desk.noteWaiting("\(error)")
      }
      try await TaskTimer.sleep(for: isReady ? GatewayLimits.lookInterval : GatewayLimits.retryDelay)
    }
  }
}

extension RecordTable {
  /// Throws what to do if the table is missing or has other keys.
  package func check() async throws {
    do {
      if try await hasFittingKeys() { return }
      throw GatewayFailure("\(name) is no table with the string keys PK and SK; name another one with --table")
    } catch let error as CallError where error.code == "ResourceNotFoundException" {
      throw GatewayFailure(
        "there is no table \(name); start the gateway with --create-table, name another one with --table, or use a "
          + "cluster that has it: gantry cluster up --topology local")
    } catch let error as CallError where error.code?.hasPrefix("HTTP") == true && !error.isTransient {
      throw GatewayFailure("the endpoint does not serve the DynamoDB API (\(error.code ?? "")); check --endpoint")
    }
  }
}
