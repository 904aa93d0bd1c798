internal import ArgumentParser
internal import EmbeddedFiles
internal import HTTPServer
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import OS
internal import PostgreSQL
internal import ServiceKit
internal import Serving
internal import Settings
internal import Sink
internal import Synchronization
internal import System
internal import Telemetry

struct RunSinkCommand: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "run", abstract: "Mirrors until it is stopped.")

  @Option(help: ArgumentHelp("The process's settings, instead of the options below.", valueName: "file"))
  var config: String?
  @Option(
    help: ArgumentHelp(
      "Comma-separated http or https endpoints to read from. If one fails, the next is used.",
      valueName: "url[,url…]"))
  var endpoint: String?
  @Option(
    help: ArgumentHelp(
      "The Streams endpoint, if it differs from --endpoint. Derived automatically for Amazon's endpoints.",
      valueName: "url[,url…]"))
  var streamsEndpoint: String?
  @Option(help: "The table; it needs a stream of new and old images.") var table: String?
  @Option(help: ArgumentHelp("The target database's URL, without its password.", valueName: "url")) var postgres:
    String?
  @Option(
    help: ArgumentHelp(
      "Which items become rows: \(BuiltIn.mappings.names.joined(separator: ", ")) or a file. Without it: none.",
      valueName: "file"))
  var mapping: String?
  @Flag(help: "Create the mapping's tables in PostgreSQL if they are missing.") var createTables = false
  @Option(help: ArgumentHelp("Connections to PostgreSQL, at most.", valueName: "number"))
  var connectionsMax = SinkSettings.connectionsMaxByDefault
  @Option(help: "The region that requests are signed for.") var region: String?
  @Option(help: ArgumentHelp("Serve /healthz, /readyz and /metrics here (loopback).", valueName: "host:port"))
  var admin: String?
  @Option(help: "text or json.") var logFormat = "text"
  @Flag(help: "Print every key of a settings file and of a mapping with its meaning, then exit.") var printConfig =
    false

  func run() throws {
    if printConfig { return Terminal.print(SinkSettings.printConfig + "\n" + Mapping.printConfig) }
    if let conflict = ProgramArguments.conflictWithConfig(keeping: []) { Terminal.note("gantry: warning: \(conflict)") }
    let settings = try config.map { try SinkSettings.load(path: $0) } ?? given()
    Signals.block(for: .service)
    let logger = ProcessLog.logger(process: settings.name, format: settings.logFormat, level: settings.logLevel)
    var registry = MetricRegistry()
    ProcessMetrics.register(in: &registry)
    let metrics = SinkMetrics(&registry)
    let target = try PostgresTarget(settings.postgres)
    if let warning = target.warning { Terminal.note("gantry: warning: \(warning)") }
    let sink = try Sink(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region,
      table: settings.table, postgres: target, mapping: try settings.mapping.map(Mapping.load),
      awaitsTable: settings.awaitsTable, createsTables: settings.createsTables,
      connectionsMax: settings.connectionsMax, metrics: metrics, logger: logger)
    let server = try startAdmin(settings.admin, &registry, metrics, logger)
    logger.info("sink started", metadata: ["table": "\(settings.table)", "postgres": "\(target)"])
    try run(sink, logger)
    withExtendedLifetime(server) {}
  }

  private func given() throws -> SinkSettings {
    guard let endpoint, let table, let postgres else {
      throw ValidationError("--endpoint, --table and --postgres must be given, or --config.")
    }
    guard let format = LogFormat(rawValue: logFormat) else { throw ValidationError("--log-format takes text or json.") }
    let range = SinkSettings.connectionsMaxRange
    guard range.contains(connectionsMax) else {
      throw ValidationError("--connections-max takes \(range.lowerBound) to \(range.upperBound).")
    }
    let settings = SinkSettings(
      endpoint: endpoint, streamsEndpoint: streamsEndpoint, region: RequestRegion.name(region, endpoint), table: table,
      postgres: try PostgresOption.taken(postgres), mapping: mapping, admin: admin, createsTables: createTables,
      connectionsMax: connectionsMax, logFormat: format)
    try settings.validate(file: "--admin")
    return settings
  }

  /// How long an end waits for a call that is under way. What it would have changed is in no transaction yet, or rolled
  /// back; leases lapse by themselves.
  private static let patienceSeconds = 3

  /// Until a signal, or until the sink cannot go on.
  private func run(_ sink: Sink, _ logger: Logger) throws {
    do {
      let ending = try ProcessEnd.run(patienceSeconds: Self.patienceSeconds) {
        try await sink.run()
      } ifLate: {
        logger.notice("the endpoint or PostgreSQL does not answer; the sink ends without waiting for it")
      }
      logger.info("sink stops", metadata: ["reason": "\(ending.reason)"])
    } catch {
      // At the highest level, so that no setting hides it from `cluster up`.
      if let cause: SinkError.Cause = (error as? SinkError)?.cause {
        logger.critical("sink cannot go on", metadata: ["cause": "\(cause.rawValue)"])
      }
      throw error
    }
  }

  private func startAdmin(
    _ admin: String?, _ registry: inout MetricRegistry, _ metrics: SinkMetrics, _ logger: Logger
  ) throws -> AdminServer? {
    guard let address = admin.flatMap({ HostPort($0) }) else { return nil }
    let complete = Mutex<MetricRegistry?>(nil)
    let health = ServiceHealth(logger: logger)
    health.add("mirror", "the mirror") {
      if let obstacle = metrics.obstacle { throw ServiceHealth.Failure("waits for \(obstacle)") }
    }
    let routes = HealthPages(health, isStarted: { metrics.isReading }).routes {
      (complete.withLock { $0 }.map(PrometheusText.text) ?? "") + metrics.page
    }
    let server = try AdminServer.start(
      host: address.host, port: address.port, eventLoop: MultiThreadedEventLoopGroup(numberOfThreads: 1).next(),
      clock: RealClock(), registry: &registry, isReady: { metrics.isReading }, metrics: { [] }, routes: routes
    ).flatMapErrorThrowing { throw ProcessFailure.listening(on: "\(address)", key: "admin", $0) }.wait()
    complete.withLock { [registry] in $0 = registry }
    return server
  }
}
