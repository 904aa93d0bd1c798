internal import Client
internal import HTTPServer
internal import ImageKit
public import Logging
internal import Settings
public import Streams
internal import Synchronization
internal import System
internal import TLS

/// The department's board: serves the page, and reads the table while somebody watches.
public final class BoardServer: Sendable {
  public let url: String
  private let site: BoardSite
  private let server: WebServer
  private let hasTable: Mutex<Bool> = Mutex(false)

  /// Returns when it listens.
  public convenience init(_ settings: BoardSettings, service: ServiceConnection, logger: Logger) async throws {
    try await self.init(settings, service: service, search: nil, logger: logger)
  }

  package init(_ settings: BoardSettings, service: ServiceConnection, search: BoardSearch?, logger: Logger) async throws
  {
    let address: HostPort = try settings.address()
    let links = settings.links.completed(by: settings.imaging)
    let queries = ChartQueries(service: service, table: settings.table, links: links)
    let site: BoardSite = BoardSite(
      model: BoardModel(), queries: queries, search: search, timeZone: settings.timeZone,
      documents: try settings.documents.map {
        try BoardDocuments(endpoint: $0, region: settings.region, queries: queries)
      },
      previews: try settings.imaging.map { try BoardPreviews(endpoint: $0, region: settings.region, queries: queries) },
      logins: try settings.logins.map { try BoardLogins(path: $0) }, logger: logger)
    let tls: ServerTLS? = try settings.certificate.map {
      try ServerTLS(certificate: $0, key: settings.key ?? $0, protocols: ["http/1.1"], logger: logger)
    }
    if tls == nil, !address.isLoopback { logger.warning("passwords and patients leave this process without TLS") }
    do {
      server = try await WebServer(
        host: address.host, port: address.port, allowedHosts: settings.allowedHosts, tls: tls,
        servesOtherUsers: settings.logins != nil || !settings.localUsers.closes(address),
        bodyBytesMax: BoardLimits.requestBytesMax, clock: RealClock()
      ) { await site.answer($0) }
    } catch {
      throw BoardError("cannot listen on \(address): \(listenReason(error)); choose another address with --listen")
    }
    self.site = site
    url = Endpoint(host: address.host, port: server.port, isSecure: tls != nil).description
  }

  /// Whether the table had its stream and its index when it was last described.
  public var isReady: Bool { hasTable.withLock { $0 } }

  /// Runs until its task is cancelled. It waits for a table or a service that is not there.
  public func run() async {
    var lastReason: String?
    while !Task.isCancelled {
      do {
        try await feed()
        lastReason = nil
      } catch {
        hasTable.withLock { $0 = false }
        if !Task.isCancelled, "\(error)" != lastReason {
          site.logger.warning("the board cannot read the table, and keeps trying", metadata: ["reason": "\(error)"])
        }
        lastReason = "\(error)"
      }
      await site.model.forget()
      try? await TaskTimer.sleep(for: .milliseconds(500))
    }
  }

  private func feed() async throws {
    let stream = try await site.queries.stream()
    let index = try await site.queries.statusIndex()
    hasTable.withLock { $0 = true }
    while await !site.model.isWatched { try await TaskTimer.sleep(for: .milliseconds(200)) }
    try await BoardFeed(site.queries, site.model, stream: stream, logger: site.logger).run(index: index)
  }
}
