internal import Client
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix

/// A request on its way, for the side that may give it up.
final class UpstreamTicket {
  private(set) var isCancelled: Bool = false
  fileprivate var connection: UpstreamConnection?

  func cancel() {
    isCancelled = true
    connection?.close()
  }
}

/// Kept connections to the processes of the cluster. Confined to its loop.
///
/// Unlike `HTTPClient`, it leaves `Host` as the application sent it, and a call can be given up.
final class UpstreamPool {
  let loop: any EventLoop
  private(set) var isStopped: Bool = false
  private var idle: [Endpoint: [UpstreamConnection]] = [:]

  init(_ loop: any EventLoop) { self.loop = loop }

  func stop() { isStopped = true }

  /// Sends the request at most once.
  func send(
    _ request: ProxiedRequest, to endpoint: Endpoint, _ ticket: UpstreamTicket,
    _ completion: @escaping (UpstreamResult) -> Void
  ) {
    guard !isStopped, !ticket.isCancelled else { return completion(.unsent) }
    connect(to: endpoint) { [self] connection in
      guard let connection else { return completion(.unsent) }
      if ticket.isCancelled { connection.close() }
      ticket.connection = connection
      connection.send(request) { [self] result in
        ticket.connection = nil
        keep(connection, for: endpoint)
        completion(result)
      }
    }
  }

  /// A ticket that cancels itself. After the answer that has no effect.
  func ticket(timeoutMs: Int64) -> UpstreamTicket {
    let ticket: UpstreamTicket = UpstreamTicket()
    after(milliseconds: timeoutMs) { ticket.cancel() }
    return ticket
  }

  func after(milliseconds: Int64, _ body: @escaping () -> Void) {
    if !isStopped { _ = loop.assumeIsolated().scheduleTask(in: .milliseconds(milliseconds), body) }
  }

  private func keep(_ connection: UpstreamConnection, for endpoint: Endpoint) {
    guard connection.isOpen else { return }
    guard idle[endpoint]?.count ?? 0 < ApplicationLimits.idleConnectionsMax else { return connection.close() }
    idle[endpoint, default: []].append(connection)
  }

  private func connect(to endpoint: Endpoint, _ completion: @escaping (UpstreamConnection?) -> Void) {
    while let kept = idle[endpoint]?.popLast() {
      if kept.isOpen { return completion(kept) }
    }
    let bootstrap: ClientBootstrap = ClientBootstrap(group: loop)
      .connectTimeout(.milliseconds(ApplicationLimits.lookupTimeoutMs))
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHTTPClientHandlers()
          try channel.pipeline.syncOperations.addHandler(UpstreamConnection())
        }
      }
    // Resolved here, because a resolver's thread could answer after the loop has ended.
    guard let address = try? SocketAddress.makeAddressResolvingHost(endpoint.host, port: endpoint.port) else {
      return completion(nil)
    }
    bootstrap.connect(to: address).flatMap { endpoint.secure($0) }.assumeIsolated().whenComplete { result in
      completion(try? result.get().pipeline.syncOperations.handler(type: UpstreamConnection.self))
    }
  }
}
