internal import ArgumentParser
internal import Board
internal import Cache
internal import ImageKit
internal import Items
internal import Logging
internal import Records
internal import ServiceKit
internal import Settings
internal import Streams
internal import Synchronization

struct BoardCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "board", abstract: "Serves a live web page with a radiology department's worklists.",
    discussion: """
      Prints the page's address, and runs until it is stopped. /wall is the page for a display, with shortened names.
      Examples:
        gantry board --endpoint http://127.0.0.1:8000 --listen 127.0.0.1:8080
        gantry board --postgres postgresql://gantry@127.0.0.1/ris --redis redis://127.0.0.1:6379
        gantry board --listen 0.0.0.0:8443 --logins logins.yaml --certificate web.pem --allowed-host board.example
      """)

  @OptionGroup var source: StreamSourceOptions
  @Option(help: "The patients' table.") var table: String = BoardSettings.defaultTable
  @Option(help: ArgumentHelp("Where the page is served; port 0: a free one.", valueName: "host:port"))
  var listen: String = BoardSettings.defaultListen
  @Option(help: ArgumentHelp("Who may see the page. Needed off loopback.", valueName: "file")) var logins: String?
  @Option(help: ArgumentHelp("Serve https. Needed off loopback.", valueName: "file")) var certificate: String?
  @Option(help: ArgumentHelp("The certificate's key, if it has its own file.", valueName: "file")) var key: String?
  @Option(help: ArgumentHelp("A name that browsers call the board by; may be repeated.", valueName: "name"))
  var allowedHost: [String] = []
  @Flag(help: "Allow plain http off loopback, behind a proxy with TLS.") var insecureListen: Bool = false
  @Option(help: ArgumentHelp("The mirror, for the search; without its password.", valueName: "url"))
  var postgres: String?
  @Option(help: ArgumentHelp("Keep the search's cache in this Redis or Valkey.", valueName: "url")) var redis: String?
  @Option(help: ArgumentHelp("Holds that server's password.", valueName: "file")) var redisPasswordFile: String?
  @Option(help: ArgumentHelp("How long the cache keeps an entry.", valueName: "n"))
  var cacheSeconds = CacheLimits.entrySeconds
  @Option(help: ArgumentHelp("The S3 service that holds the documents.", valueName: "url")) var documents: String?
  @Option(help: ArgumentHelp("The imaging service, for previews.", valueName: "url")) var imaging: String?
  @OptionGroup var links: ImageLinkOptions
  @OptionGroup var site: TimeZoneOption
  @Option(help: ArgumentHelp("Serve /healthz, /readyz and /metrics here (loopback).", valueName: "host:port"))
  var admin: String?
  @Option(help: ArgumentHelp("The settings, instead of the options above.", valueName: "file")) var config: String?
  @Flag(help: "Print every key of the settings and of a login, then exit.") var printConfig: Bool = false
  @Flag(help: "Print the address as JSON, and log one JSON object a line.") var json: Bool = false

  func run() throws {
    if printConfig { return Terminal.print(BoardSettings.printConfig) }
    if let conflict = ProgramArguments.conflictWithConfig(keeping: ["--json"]) {
      Terminal.note("gantry: warning: \(conflict)")
    }
    let settings: BoardSettings = try config.map { try BoardSettings(path: $0) } ?? given()
    var process = ServiceProcess(settings.process, logsJSON: json)
    let service: ServiceConnection = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint,
      region: RequestRegion.name(settings.region, settings.endpoint))
    let search = try BoardSearch(settings, registry: &process.registry, logger: process.logger)
    search?.upkeep.start()
    process.health.add("table", "the stream of \(settings.table)") { _ = try await service.stream(of: settings.table) }
    OrderIndexes.addCheck(of: settings.table, at: service.client, for: .board, to: process.health)
    let started = Mutex<BoardServer?>(nil)
    try process.run {
      started.withLock { $0?.isReady == true }
    } warnings: {
      search?.upkeep.warnings ?? []
    } work: { [isJSON = json || settings.process.logFormat == .json, logger = process.logger] in
      let board = try await BoardServer(settings, service: service, search: search, logger: logger)
      started.withLock { $0 = board }
      let document: JSONValue = JSONValue(fields: ["url": .text(board.url)])
      Terminal.print(isJSON ? document.compact : "The department's board: \(board.url)")
      await board.run()
    }
  }

  private func given() throws -> BoardSettings {
    var settings: BoardSettings = BoardSettings(endpoint: source.endpoint)
    (settings.streamsEndpoint, settings.region, settings.table) = (source.streamsEndpoint, source.region, table)
    (settings.listen, settings.allowedHosts) = (listen, allowedHost)
    (settings.logins, settings.certificate, settings.key) = (logins, certificate, key)
    (settings.insecureListen, settings.imaging) = (insecureListen, imaging)
    (settings.postgres, settings.documents) = (try postgres.map(PostgresOption.taken), documents)
    (settings.redis, settings.redisPasswordFile, settings.cacheSeconds) = (redis, redisPasswordFile, cacheSeconds)
    settings.timeZone = site.name
    settings.links = try links.checked()
    settings.process.admin = admin.flatMap { HostPort($0) }
    if admin != nil, settings.process.admin?.isLoopback != true {
      throw ValidationError("--admin takes HOST:PORT on loopback.")
    }
    do {
      _ = try settings.address()
      try settings.checkCache()
    } catch { throw ValidationError(error.description) }
    return settings
  }
}
